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
			if path.Base(p.name) == "README.md" {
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
		// The pages of docs/guides only forward the addresses that released binaries print.
		needsIndex := strings.HasPrefix(p.name, "docs/") && !strings.HasPrefix(p.name, "docs/rules/") && path.Dir(p.name) != "docs/guides"
		if needsIndex && !slices.Contains(indexed, p.name) {
			t.Errorf("no README links to %s", p.name)
		}
	}
}

// The list has each address in the code and the alerts of a release. The page of a rule follows
// from its id, which tests/released keeps.
func TestLinksOfReleasedBinaries(t *testing.T) {
	s := newSite(files(t), pages(t))
	for _, link := range strings.Fields(read(t, "tests/delivery/guides/testdata/released-links.txt")) {
		if _, exists := s.follow("", "/"+link); !exists {
			t.Errorf("%s leads to no file or heading", link)
		}
	}
}

func TestManualPagesStartWithAnExampleAndEndWithErrors(t *testing.T) {
	heading := regexp.MustCompile(`(?m)^## .*`)
	for _, p := range pages(t) {
		if path.Dir(p.name) != "docs/manual" {
			continue
		}
		if !slices.ContainsFunc(p.blocks, func(b block) bool { return b.kind == "console" }) {
			t.Errorf("%s has no example that is run", p.name)
		}
		headings := heading.FindAllString(read(t, p.name), -1)
		if len(headings) == 0 || !strings.HasSuffix(strings.ToLower(headings[len(headings)-1]), "common errors") {
			t.Errorf("%s does not end with its common errors", p.name)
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
