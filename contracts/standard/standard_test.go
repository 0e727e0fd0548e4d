package standard_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/contracts/rules"
	"github.com/evctl/evctl/contracts/standard"
)

func TestClauses(t *testing.T) {
	id := regexp.MustCompile(`^[A-Z]{3}-[0-9]{3}$`)
	seen := map[string]standard.Clause{}
	last := ""
	for _, c := range standard.Clauses() {
		if _, twice := seen[c.ID]; twice || !id.MatchString(c.ID) {
			t.Errorf("%q stands twice, or is no id", c.ID)
		}
		if last[:min(3, len(last))] == c.ID[:3] && last > c.ID {
			t.Errorf("%s stands after %s", c.ID, last)
		}
		if !slices.Contains([]string{"MUST", "DEFAULT", "DESIGN", "INFERRED"}, c.Level) || c.Title == "" {
			t.Errorf("%+v lacks something", c)
		}
		seen[c.ID], last = c, c.ID
	}
	for _, rule := range rules.All() {
		clause, ok := seen[rule.Aliases[0]]
		if !ok || rule.ID != "rfc/"+strings.ToLower(clause.ID) {
			t.Errorf("%s is the rule of no clause", rule.ID)
		}
		if want := "- Clause: " + clause.ID + ", " + clause.Level; !strings.Contains(rule.Doc, want) {
			t.Errorf("the page of %s does not say %q", rule.ID, want)
		}
		if !strings.Contains(rule.Doc, clause.Source+")") {
			t.Errorf("the page of %s does not link to %s", rule.ID, clause.Source)
		}
		for _, part := range []string{"\n- Inputs: ", "\n- Confidence: "} {
			if !strings.Contains(rule.Doc, part) {
				t.Errorf("the page of %s does not say%s", rule.ID, part)
			}
		}
	}
}

func TestSourcesAreSectionsOfTheStandard(t *testing.T) {
	text, err := os.ReadFile("../../docs/standard.md")
	if err != nil {
		t.Fatal(err)
	}
	sections := map[string]bool{}
	for line := range strings.Lines(strings.ToLower(string(text))) {
		if strings.HasPrefix(line, "#") {
			sections["docs/standard.md#"+strings.Join(strings.Fields(line)[1:], "-")] = true
		}
	}
	for _, c := range standard.Clauses() {
		if !sections[c.Source] {
			t.Errorf("%s cites %s, which does not exist", c.ID, c.Source)
		}
	}
}
