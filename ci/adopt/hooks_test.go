package adopt

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestHookRunsTheJarThatInstalledIt(t *testing.T) {
	for name, c := range map[string]struct{ jar, manager, want string }{
		"in the project":      {jar: ".mvn/evctl.jar", want: "exec java -jar .mvn/evctl.jar check"},
		"shared":              {jar: ".mvn/evctl.jar", manager: "husky", want: "java -jar .mvn/evctl.jar check"},
		"outside":             {jar: "../team's files/evctl-1.2.3.jar", want: `/team'\''s files/evctl-1.2.3.jar' check`},
		"outside, but shared": {jar: "../evctl.jar", manager: "husky", want: "evctl check"},
	} {
		t.Run(name, func(t *testing.T) {
			root := realPath(t.TempDir())
			t.Setenv("EVCTL_JAR", filepath.Join(root, c.jar))
			s := &Survey{Root: root, Framework: c.manager, gitDir: filepath.Join(root, ".git"), HooksDir: filepath.Join(root, ".git", "hooks")}
			var first, second Plan
			s.planHook(&first, "v1.2.3")
			if len(first.Files) != 1 || !strings.Contains(first.Files[0].Text, c.want) {
				t.Fatalf("got %+v, want a hook with %q", first, c.want)
			}
			if _, err := s.Write(first); err != nil {
				t.Fatal(err)
			}
			s.planHook(&second, "v1.2.3")
			if len(second.Notes) != 1 || second.Notes[0].Add != "" {
				t.Errorf("a second run does not recognise the hook: %+v", second)
			}
		})
	}
}
