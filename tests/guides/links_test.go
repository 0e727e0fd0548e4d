package guides

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A site holds what a link can lead to: each file and folder, with the anchors of a page.
type site map[string]map[string]bool

func newSite(names []string, pages []page) site {
	s := site{".": nil}
	for _, name := range names {
		for ; name != "."; name = path.Dir(name) {
			s[name] = nil
		}
	}
	for _, p := range pages {
		s[p.name] = p.anchors()
	}
	return s
}

// follow returns the file that a link on a page leads to, and whether the file and the
// anchor exist. An address outside the repository is not fetched, and counts as existing.
func (s site) follow(from, link string) (file string, exists bool) {
	link = regexp.MustCompile(`^https://github\.com/evctl/evctl/(blob|tree)/main/`).ReplaceAllString(link, "/")
	file, anchor, _ := strings.Cut(link, "#")
	switch {
	case strings.Contains(file, ":"):
		return "", true
	case file == "":
		file = from
	case path.IsAbs(file):
		file = path.Clean(file[1:])
	default:
		file = path.Join(path.Dir(from), file)
	}
	anchors, exists := s[file]
	return file, exists && (anchor == "" || anchors[anchor])
}

func TestLinks(t *testing.T) {
	names, all := files(t), pages(t)
	s := newSite(names, all)
	var indexed []string
	for _, p := range all {
		for _, link := range p.links() {
			file, exists := s.follow(p.name, link)
			if !exists {
				t.Errorf("%s: %s leads to no file or heading", p.name, link)
			}
			if p.name == "README.md" {
				indexed = append(indexed, file)
			}
		}
	}
	// Messages and comments name pages too.
	mention := regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`)
	for _, name := range names {
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			for _, link := range mention.FindAllString(read(t, name), -1) {
				if _, exists := s.follow(name, "/"+link); !exists {
					t.Errorf("%s: %s leads to no file or heading", name, link)
				}
			}
		}
	}
	for _, p := range all {
		if folder := path.Dir(p.name); (folder == "docs" || folder == "docs/guides") && !slices.Contains(indexed, p.name) {
			t.Errorf("the README does not link to %s", p.name)
		}
	}
}

func TestDeadLinksAreFound(t *testing.T) {
	p := parse("docs/a.md", "# Use `evctl`, twice\n## Limits\n## Limits\n```sh\n# Hidden\n[x](in-block.md)\n```\n`[x](in-span.md)`\n"+
		"[ok](#use-evctl-twice) [ok](a.md#limits-1) [ok](../go.mod) [ok](.) [ok](https://example.com/gone.md)\n"+
		"[`dead`](#hidden) [dead](A.md) [dead](https://github.com/evctl/evctl/blob/main/docs/a.md#gone)\n[dead]: b.md\n")
	s := newSite([]string{"go.mod", p.name}, []page{p})
	dead := slices.DeleteFunc(p.links(), func(link string) bool {
		_, exists := s.follow(p.name, link)
		return exists
	})
	if want := []string{"#hidden", "A.md", "https://github.com/evctl/evctl/blob/main/docs/a.md#gone", "b.md"}; !slices.Equal(dead, want) {
		t.Errorf("dead links are %q, want %q", dead, want)
	}
}
