package dist

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/evctl/evctl/internal/devtools/gittest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// TestSmoke runs the script of the jobs for macOS and Windows, with variables of such a job.
func TestSmoke(t *testing.T) {
	bin := filepath.Dir(evctltest.Path(t))
	gittest.New(t) // hides the user's git configuration
	path := bin + string(os.PathListSeparator) + os.Getenv("PATH")
	env := []string{"PATH=" + path, "GITHUB_ACTIONS=true", "GITHUB_BASE_REF=elsewhere"}
	run(t, 0, env, "sh", "../../smoke.sh")
}
