package pin

import (
	"os"
	"regexp"
	"runtime/debug"
	"testing"
)

func TestEachReleaseOfTheChangelogCanBePinned(t *testing.T) {
	changelog, err := os.ReadFile("../../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	row := regexp.MustCompile("(?m)^\\| (\\d\\S+) \\|.*`(.+)` \\|$")
	refs := map[string]string{}
	for _, match := range row.FindAllStringSubmatch(string(changelog), -1) {
		refs[match[1]] = match[2]
	}
	heading := regexp.MustCompile(`(?m)^## (\d\S+)`)
	headings := heading.FindAllStringSubmatch(string(changelog), -1)
	if len(headings) == 0 {
		t.Fatal("the changelog has no release")
	}
	for _, match := range headings {
		release := match[1]
		ref, ok := refs[release]
		if !ok {
			t.Errorf("release %s has no row in the table", release)
			continue
		}
		if _, err := Choose(ref, &debug.BuildInfo{}); err != nil {
			t.Errorf("release %s: %v", release, err)
		}
	}
}
