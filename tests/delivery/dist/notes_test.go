package dist

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestNotesHoldOneSection(t *testing.T) {
	const script = "../../../packaging/notes.sh"
	changelog := filepath.Join(t.TempDir(), "CHANGELOG.md")
	write(t, changelog, `# Changelog
## Unreleased
later
## 0.40
[page](docs/a.md#b) [site](https://example.com)
## 0.5

## 0.4.1
patch
## 0.4
### Added
feature
## 0.3
earlier
`)
	for tag, want := range map[string]string{
		"v0.4.0":      "### Added\nfeature\n",
		"v0.4.0-rc.1": "### Added\nfeature\n",
		"v0.4.1":      "patch\n",
		"v0.40.0":     "[page](https://github.com/evctl/evctl/blob/v0.40.0/docs/a.md#b) [site](https://example.com)\n",
	} {
		if got := run(t, 0, nil, "sh", script, tag, changelog); got != want {
			t.Errorf("%s: got %q, want %q", tag, got, want)
		}
	}
	for _, tag := range []string{"v0.4.2", "v0.5.0"} {
		if got := run(t, 1, nil, "sh", script, tag, changelog); !strings.Contains(got, "has no text") {
			t.Errorf("%s: got %q", tag, got)
		}
	}
}
