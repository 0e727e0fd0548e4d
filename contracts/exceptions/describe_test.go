package exceptions

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestADescriptionNamesThreeOperations(t *testing.T) {
	for operations, want := range map[string]string{
		"":          "shop: no key",
		"a b c":     "shop a, b, c: no key",
		"a b c d e": "shop a, b, c and 2 more: no key",
	} {
		d := Description{Service: "shop", Operations: strings.Fields(operations), Finding: "no key"}
		if got := d.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDescribeWordsEachFinding(t *testing.T) {
	for want, messages := range map[string][]string{
		"removed":                 {"removed", "removed"},
		"removed; renamed; added": {"removed", "renamed", "added", "added"},
		"a; b; c; and 2 more":     {"a", "b", "c", "d", "e"},
	} {
		var findings []evctl.Finding
		for _, message := range messages {
			findings = append(findings, evctl.Finding{Message: message})
		}
		if got := Describe(findings).Finding; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
