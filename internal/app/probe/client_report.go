package probe

import (
	"fmt"
	"io"

	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/rfc/certify"
	engine "github.com/evctl/evctl/internal/rfc/probe"
)

// A ClientResult is the result of evctl probe client.
type ClientResult struct {
	Tool string `json:"tool"`
	certify.Report
	Quiet bool `json:"-"` // the text leaves out the passes and the totals
}

func clientFormats() output.Table[func(ClientResult, io.Writer) error] {
	return output.Table[func(ClientResult, io.Writer) error]{{Name: "text", Write: ClientResult.text}, {Name: "json", Write: ClientResult.json}}
}

// ClientFormats lists the formats of a [ClientResult].
func ClientFormats() []string { return clientFormats().Names() }

// ParseClientFormats reads the values of --format. The default is text on standard output.
func ParseClientFormats(values []string) ([]output.Target, error) {
	if len(values) == 0 {
		values = []string{"text"}
	}
	return output.Parse(values, ClientFormats(), "")
}

// Write writes the result to the targets. Relative files are relative to dir.
func (r ClientResult) Write(stdout io.Writer, dir string, targets []output.Target) error {
	return output.Write(stdout, dir, targets, func(w io.Writer, t output.Target) error {
		write, _ := clientFormats().Lookup(t.Format)
		return write(r, w)
	})
}

// Failed reports whether a check failed.
func (r ClientResult) Failed() bool { return r.Count(engine.Fail) > 0 }

// Unsettled returns an error if a check is inconclusive.
func (r ClientResult) Unsettled() error {
	if n := r.Count(engine.Inconclusive); n > 0 {
		return fmt.Errorf("the client is not certified: %d of %d checks are inconclusive", n, len(r.Results))
	}
	return nil
}

func (r ClientResult) text(w io.Writer) error {
	for _, result := range r.Results {
		if !r.Quiet || result.Outcome != engine.Pass {
			escape.Linef(w, "%-13s  %-12s  %s", result.Test, result.Outcome, result.Reason)
		}
	}
	if r.Quiet {
		return nil
	}
	_, err := fmt.Fprintf(w, "\n%d passed, %d failed, %d inconclusive\n", r.Count(engine.Pass), r.Count(engine.Fail), r.Count(engine.Inconclusive))
	return err
}

func (r ClientResult) json(w io.Writer) error {
	return output.JSON(w, struct {
		Version int `json:"version"`
		ClientResult
	}{1, r})
}
