package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// TestFormatFlag runs one script against every command that has output formats,
// in the repository of testdata/format-flag/repository.txtar.
func TestFormatFlag(t *testing.T) {
	t.Parallel()
	const findings = "text json github sarif markdown junit gitlab rdjson"
	commands := []struct {
		name, args string
		exit       int
		formats    string
		rule       string // of a finding in the result
	}{
		{"check", "--all", 1, findings, "compat/field-type-changed"},
		{"lint", "", 1, findings, "lint/"},
		{"validate", "events.ndjson", 1, findings, "envelope/"},
		{"compat", "order.paid@1 order.paid@2", 1, findings, "compat/field-type-changed"},
		{"contracts verify", "-c broken.yaml", 1, findings, "contract/invalid"},
		{"diff", "order.paid@1 order.paid@2", 0, "text markdown json github sarif junit gitlab rdjson", "compat/field-type-changed"},
		{"consumers", "order.paid --file draft.avsc", 1, "text json markdown github sarif junit gitlab rdjson", "compat/field-type-changed"},
		{"rfc", "", 1, "text json markdown html junit github sarif gitlab rdjson", "rfc/key-001"},
		{"report", "", 0, "html json markdown openmetrics csv exceptions-json", ""},
	}
	repository, err := os.ReadFile("testdata/format-flag/repository.txtar")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, c := range commands {
		names := strings.Fields(c.formats)
		command := "evctl " + c.name + " " + c.args
		run := fmt.Sprintf("exits %d %s", c.exit, command)
		script := "exec git init -q\nexec git add -A\nexec git commit -qm first\ncp next.avsc schemas/events/order.paid/2.avsc\n"

		script += "# all formats in one run\n" + run
		for _, name := range names {
			script += " -f " + name + "=out/" + name
		}
		script += "\n! stdout .\n"
		for _, name := range names {
			script += "grep . out/" + name + "\n"
		}
		if c.rule != "" {
			script += strings.ReplaceAll(findingChecks, "RULE", c.rule)
		}
		script += strings.NewReplacer("RUN", run, "COMMAND", command, "NAMES", strings.Join(names, ", "), "LINES", strings.Join(names, `\n`), "NAME", c.name).Replace(flagChecks)
		if err := os.WriteFile(filepath.Join(dir, strings.Fields(c.name)[0]+".txtar"), append([]byte(script), repository...), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	testscript.Run(t, testscript.Params{Dir: dir, Setup: setup, Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits}})
}

const findingChecks = `# each finding format has the finding
grep '"ruleId": "RULE' out/sarif
grep '^::(error|warning) .*title=evctl RULE' out/github
grep '<testcase classname="RULE' out/junit
grep '"check_name": "RULE' out/gitlab
grep '"value": "RULE' out/rdjson
`

const flagChecks = `# a file has what standard output has, and is relative to -C
RUN -f json -f markdown=out/second
cmp stdout out/json
cmp out/second out/markdown
cd out
RUN -C .. --format json=out/third
cmp third json
cd ..
# errors
exits 2 COMMAND -f jsno
stderr '^evctl: unknown format "jsno": did you mean "json"\?\n  hint: formats are NAMES$'
exits 2 COMMAND -f json=
stderr '^evctl: format "json=" names no file$'
exits 2 COMMAND -f json -f markdown
stderr '^evctl: both json and markdown would go to standard output$'
exits 2 COMMAND -f json=same -f markdown=same
stderr '^evctl: both json and markdown would go to same$'
! exists same
exits 2 COMMAND -f json -f markdown=missing/file
stderr '^evctl: write missing/file: no such file or directory$'
! stdout .
# completion
exits 0 evctl __complete NAME -f ''
stdout '\ALINES\n:'
`
