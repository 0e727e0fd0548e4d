package main

import (
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/output/wrap"
)

func outputAt(t *testing.T, width int, command string) string {
	var out strings.Builder
	w := &wrap.Writer{To: &out, Width: width}
	a := &app{stdout: w, stderr: w, release: func() {}}
	root := newRoot(a)
	root.SetArgs(strings.Fields(command))
	a.exit(t.Context(), root.ExecuteContext(t.Context()))
	a.release()
	return out.String()
}

func TestATerminalWrapsTextButNoData(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, kind := range []string{"string", "integer"} {
		schema := `{"type": "object", "required": ["note"], "properties": {"amount": {"type": "` + kind + `"}, "note": {"type": "string", "minLength": 60}}}`
		if err := os.WriteFile(kind+".json", []byte(schema), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, command := range []string{"compat -v string.json integer.json", "explain", "validate --help", "check -f nothing"} {
		for line := range strings.SplitSeq(outputAt(t, 80, command), "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("evctl %s is too wide: %s", command, line)
			}
		}
	}
	for _, command := range []string{"compat -f json string.json integer.json", "compat -f markdown string.json integer.json", "schema report", "completion bash"} {
		if outputAt(t, 40, command) != outputAt(t, 0, command) {
			t.Errorf("evctl %s is wrapped", command)
		}
	}
}
