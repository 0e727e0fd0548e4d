package year

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// setUpLaptop gives four consecutive seeds each combination of a bare PATH and CRLF.
func (r *repository) setUpLaptop(seed int) {
	if seed%2 == 1 {
		git, err := exec.LookPath("git")
		r.must(err)
		r.path = r.t.TempDir()
		r.must(os.Symlink(git, filepath.Join(r.path, "git")))
	}
	if seed%4 >= 2 {
		r.hasCRLF = true
		r.git("config", "core.autocrlf", "true")
		r.git("config", "core.safecrlf", "false")
	}
}

// writeNotes replaces the only line of a file that no step edits.
func (r *repository) writeNotes(text string) {
	r.must(os.WriteFile(filepath.Join(r.dir, "NOTES.md"), []byte(text+"\n"), 0o644))
	r.git("add", "NOTES.md")
}

// checkColleague merges main, with a conflict, into the branch "colleague", which started before the last pull request.
// The hook must stop a break in the resolution, and be silent about the pull request.
func (y year) checkColleague() {
	for _, branch := range []string{"main", "colleague"} {
		y.git("switch", "-q", branch)
		y.writeNotes(y.project.newName(branch))
		y.git("commit", "-qnm", "Notes")
	}
	if output, _ := y.run("git", "merge", "main"); y.git("ls-files", "--unmerged") == "" {
		y.t.Fatalf("the merge has no conflict:\n%s", output)
	}
	y.writeNotes("Resolved")
	files, broken := y.project.filesWithBreak()
	y.write(files)
	y.git("add", "-A")
	output, exitCode := y.run("git", "commit", "-qm", "Merge main")
	if exitCode == 0 || !strings.Contains(output, broken+":") || !strings.Contains(output, "[compat/") {
		y.t.Fatalf("the hook does not stop the break in %s during a merge; exit code %d:\n%s", broken, exitCode, output)
	}
	y.write(y.project.files())
	y.commit("Merge main")
	y.git("switch", "-q", "main")
}
