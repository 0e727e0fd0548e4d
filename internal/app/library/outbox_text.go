package library

import (
	"bufio"
	"encoding/json"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// WriteChecks writes a line for each check, or JSON.
func WriteChecks(w io.Writer, checks []outbox.Check, asJSON bool) error {
	if asJSON {
		text, err := json.MarshalIndent(map[string]any{"checks": checks}, "", "  ")
		if err == nil {
			_, err = io.WriteString(wrap.Raw(w), escape.JSON(string(text))+"\n")
		}
		return err
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, c := range checks {
		verdict := c.Severity.String()
		if c.Severity == evctl.Info {
			verdict = "ok"
		}
		escape.Row(table, verdict, strings.TrimSpace(c.Name+" "+c.Slot), c.Text)
	}
	return table.Flush()
}

// WritePlan writes the steps of a recovery.
func WritePlan(w io.Writer, p outbox.Plan) {
	verb := "recover"
	if p.Resumes {
		verb = "finish the recovery of"
	}
	escape.Linef(w, "Plan to %s database %s:", verb, p.Database)
	for i, step := range p.Steps {
		escape.Linef(w, "  %d. %s", i+1, step)
	}
}

// Confirm asks on a terminal whether to go on. Without a terminal, in is nil.
func Confirm(in io.Reader, prompt io.Writer) error {
	if in != nil {
		io.WriteString(prompt, "Type yes to go on: ")
		if line, _ := bufio.NewReader(in).ReadString('\n'); strings.TrimSpace(line) == "yes" {
			return nil
		}
	}
	return usage.Errorf("--yes confirms it without a question", "the plan is not confirmed; nothing was changed")
}

// WriteRecovered writes what a recovery has done, and what is left to the operator.
func WriteRecovered(w io.Writer, p outbox.Plan, events int64) {
	if p.Slot == "" {
		escape.Linef(w, "Recovered. Run the relay on this database.")
		return
	}
	escape.Linef(w, "Recovered; events republished: %d.", events)
	escape.Linef(w, "Now clear the connector's stored offset, which is not of slot %s, and start the connector. In Kafka Connect:", p.Slot)
	for _, request := range []string{"PUT    /connectors/NAME/stop", "DELETE /connectors/NAME/offsets", "PUT    /connectors/NAME/resume"} {
		escape.Linef(w, "  %s", request)
	}
	escape.Linef(w, "MSK Connect has no such requests: create the connector again under a new name, without a snapshot.")
}
