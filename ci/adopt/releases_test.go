package adopt

import (
	"strings"
	"testing"
)

func TestTheGlobFitsTheReleaseTags(t *testing.T) {
	for tags, want := range map[string]string{
		"":                                      "",
		"stable deploy-7 before-merge":          "",
		"v1.0.0 v1.1.0-rc.1":                    "v*",
		"v1 v2":                                 "v*",
		"v1.0.0 vendor-drop":                    "v[0-9]*",
		"0.1.0 0.2.0 v0.0.1":                    "[0-9]*",
		"v1.0.0 schemas/v1.0.0 schemas/v1.1.0":  "schemas/v*",
		"@shop/events@1.0.0 @shop/events@1.1.0": "@shop/events@*",
		"release-2026-01-05":                    "release-*",
		"s3-1.2.0":                              "s3-*",
	} {
		if got := releaseGlob(strings.Fields(tags)); got != want {
			t.Errorf("%s: got %q, want %q", tags, got, want)
		}
	}
}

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
