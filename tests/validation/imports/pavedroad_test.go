package imports

import (
	"os/exec"
	"strings"
	"testing"
)

func TestPavedroadCarriesNoTooling(t *testing.T) {
	t.Parallel()
	const ours = "github.com/evctl/evctl/"
	rejectImports(t, "./pavedroad/...", "",
		"spf13/", "charmbracelet/", ours+"cmd/", ours+"ci", ours+"internal/app", // the CLI
		"golang.org/x/tools", "go/types", ours+"lint", ours+"compat", ours+"contracts", ours+"registry", // analysis
		"pg_query", "go-pgquery", "wazero", ours+"internal/rfc/sqlschema", // the SQL parser
		"github.com/aws/", "cloud.google.com/", "github.com/Azure/")
}

func TestOnlyPavedroadFranzCarriesKafka(t *testing.T) {
	t.Parallel()
	cmd := exec.Command("go", "list", "-f", "{{.ImportPath}} {{.Deps}}", "./pavedroad/...")
	cmd.Dir = "../../.."
	out, err := cmd.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("no packages: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		path, deps, _ := strings.Cut(line, " ")
		if got, want := strings.Contains(deps, "twmb/franz-go"), strings.HasSuffix(path, "/pavedroad/franz"); got != want {
			t.Errorf("%s depends on franz-go: %t, want %t", path, got, want)
		}
	}
}
