package adopt

import (
	"os"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

// Each file is a subject of its own without a finding, whether init saw it or it came later.
func TestOddPathsGiveLegalSubjects(t *testing.T) {
	const schema = `{"$schema": "http://json-schema.org/draft-07/schema#", "type": "string"}`
	odd := []string{"a+b", "a b", "a_b", "A_B", "a@1", "a: b", "a #b", "{subject}", "a}", "a*", "[a]", `back\slash`, "größe", "注文", "-a", "_a", strings.Repeat("a", 230)}
	growing := []string{"avro/%.avsc", "%/x/%.avsc", "json/%.json", "top/%/v1.json", "top/%/1.0.0.json"}
	fixed := []string{"%.json", "%/%/paid.json", "%/1.json", "schemas/events/%/1.json", "%/%/paid/1.json"}
	for later, layouts := range map[bool][]string{true: growing, false: append(fixed, growing...)} {
		for _, layout := range layouts {
			root := repository(t)
			add := func(names ...string) {
				for _, name := range names {
					write(t, root, strings.ReplaceAll(layout, "%", name), schema)
				}
			}
			add("first")
			if !later {
				add(odd...)
			}
			text := look(t, root).config("")
			add(odd...)
			c, err := config.Parse("evctl.yaml", []byte(text))
			if err != nil {
				t.Fatalf("%s: %v\n%s", layout, err, text)
			}
			registry, err := dir.Open(os.DirFS(root), sources.Layout(c))
			if err != nil {
				t.Fatalf("%s: %v\n%s", layout, err, text)
			}
			if findings, err := registry.Findings(t.Context()); err != nil || len(findings) > 0 || len(registry.Subjects()) != len(odd)+1 {
				t.Errorf("%s, later=%v: subjects %q, findings %v, %v\n%s", layout, later, registry.Subjects(), findings, err, text)
			}
		}
	}
}

func TestVersionsInSeveralPlacesKeepTheirFolders(t *testing.T) {
	text := look(t, repository(t, "eu/paid/v1.avsc", "us/sent/v1.avsc")).config("")
	if !strings.Contains(text, `subject: "eu/{subject}"`) || !strings.Contains(text, `subject: "us/{subject}"`) {
		t.Errorf("got\n%s", text)
	}
}
