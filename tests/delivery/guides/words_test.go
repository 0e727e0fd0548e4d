package guides

import (
	"slices"
	"strings"
	"testing"
)

// Words are counted as wc -w counts them, so examples and tables count too.
func TestHandWrittenPagesStayShort(t *testing.T) {
	generated := []string{"docs/reference/commands.md", "docs/reference/configuration.md", "docs/reference/contract.md"}
	written := slices.DeleteFunc(pages(t), func(p page) bool {
		return strings.HasPrefix(p.name, "docs/rules/") || slices.Contains(generated, p.name)
	})
	for folder, limit := range map[string]int{"docs/": 62_000, "docs/manual/": 11_000} {
		words := 0
		for _, p := range written {
			if strings.HasPrefix(p.name, folder) {
				words += len(strings.Fields(read(t, p.name)))
			}
		}
		t.Logf("%s has %d hand-written words", folder, words)
		if words == 0 || words >= limit {
			t.Errorf("%s has %d hand-written words, want 1 to %d: cut what another page or evctl itself says", folder, words, limit-1)
		}
	}
}
