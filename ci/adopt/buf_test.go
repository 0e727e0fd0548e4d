package adopt

import (
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/ci/config"
)

// Each case of the archive has files CASE/PATH, and in CASE/want what init says about buf.
func TestSettingsComeFromBuf(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/buf.txtar")
	if err != nil {
		t.Fatal(err)
	}
	root := repository(t)
	for _, f := range archive.Files {
		name, file, _ := strings.Cut(f.Name, "/")
		if file != "want" {
			write(t, root, file, string(f.Data))
			continue
		}
		s := look(t, root)
		var got strings.Builder
		for _, line := range s.Lines() {
			if !regexp.MustCompile(`^\d`).MatchString(line) {
				got.WriteString(line + "\n")
			}
		}
		if got.String() != string(f.Data) {
			t.Errorf("%s: got\n%swant\n%s", name, &got, f.Data)
		}
		c, err := config.Parse("evctl.yaml", []byte(s.config("")))
		if err != nil || (c.Semantics.Protobuf == "wire") != strings.Contains(got.String(), "level wire (") || len(c.Exclude) != strings.Count(got.String(), "excluded: ") {
			t.Errorf("%s: %v\n%s", name, err, s.config(""))
		}
		root = repository(t)
	}
}
