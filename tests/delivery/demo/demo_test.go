// Package demo runs make demo's script, and compares the README's outputs with the demo's.
package demo

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

func TestDemo(t *testing.T) {
	page := filepath.Join(t.TempDir(), "dashboard.html")
	demo := exec.Command("sh", "../../../examples/demo.sh", evctltest.Path(t), page)
	// No module can be downloaded, and the variables of a CI job must not matter.
	demo.Env = append(os.Environ(), "GOPROXY=off", "GITHUB_BASE_REF=elsewhere", "CI_DEFAULT_BRANCH=elsewhere")
	printed, err := demo.CombinedOutput()
	out := string(printed)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	t.Run("plays the four uses", func(t *testing.T) {
		wants := []string{
			`\[compat/field-type-changed\].*\n1 error .*\nno findings `,
			`\$ git commit .*\[lint/dual-write\].*\n1 error `,
			`\nvalid: .*\nrefused: .*\[envelope/payload-valid\]`,
			`is approved .*\n` + regexp.QuoteMeta(page) + `\n$`,
		}
		uses := regexp.MustCompile(`\n\d\. .*\n\n`).Split(out, -1)[1:]
		if len(uses) != len(wants) || strings.Contains(out, "warning") {
			t.Fatalf("want four uses and no warning:\n%s", out)
		}
		for i, use := range uses {
			if !regexp.MustCompile("(?s)"+wants[i]).MatchString(use) || strings.Count(use, "\n") > 20 {
				t.Errorf("want at most 20 lines that match %s:\n%s", wants[i], use)
			}
		}
		if !strings.Contains(read(t, page), "the outbox comes next quarter") {
			t.Error("the dashboard lacks the exception")
		}
		if strings.Contains(read(t, page), "no evidence yet") {
			t.Error("the dashboard judges billing, which is only the shop's consumer")
		}
	})

	t.Run("prints what the README shows", func(t *testing.T) {
		start, _, _ := strings.Cut(read(t, "../../../README.md"), "\n## ")
		blocks := regexp.MustCompile("(?s)```text\n(.*?)```").FindAllStringSubmatch(start, -1)
		if len(blocks) != 2 {
			t.Fatalf("the README starts with %d outputs, want a schema break and a dual write", len(blocks))
		}
		for _, block := range blocks {
			for part := range strings.SplitSeq(block[1], "…") {
				if !strings.Contains(unwrap(out), unwrap(part)) {
					t.Errorf("the README has\n%s\nbut the demo prints\n%s", part, out)
				}
			}
		}
	})
}

// unwrap undoes the line breaks that depend on a terminal's width.
func unwrap(text string) string { return strings.Join(strings.Fields(text), " ") }

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
