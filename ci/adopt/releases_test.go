package adopt

import (
	"strings"
	"testing"
)

func TestReleaseTagsAreMentionedAndNotChosen(t *testing.T) {
	for file, want := range map[string]bool{"paid.avsc": true, "schemas/events/paid/1.avsc": true, "README": false} {
		root := repository(t, file)
		run(t, root, "git", "-c", "user.name=t", "-c", "user.email=t@example.com", "commit", "-q", "--allow-empty", "-m", "first")
		run(t, root, "git", "tag", "v1.0.0")
		s := look(t, root)
		said, offered := strings.Contains(strings.Join(s.Lines(), "\n"), "release tags v*"), strings.Contains(s.config(""), "\n# published: {tags: \"v*\"}\n")
		if said != want || offered != want || strings.Contains(s.config(""), "\npublished:") {
			t.Errorf("%s: got %q\n%s", file, s.Lines(), s.config(""))
		}
	}
}
