package guides

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// A page is a Markdown file.
type page struct {
	name   string // relative to the repository's root
	prose  string // the text with each line of a block emptied, so that lines keep their numbers
	blocks []block
}

// A block is a fenced part of a page.
type block struct {
	kind  string // the first word of the info string
	file  string // the second word
	above string // the paragraph before the block
	text  string
	line  int // of the first line of text
}

func (b block) isGoFile() bool {
	return b.kind == "go" && regexp.MustCompile(`(?m)^package `).MatchString(b.text)
}

// pages returns all Markdown files of the repository.
func pages(t *testing.T) []page {
	var list []page
	for _, name := range files(t) {
		if strings.HasSuffix(name, ".md") {
			list = append(list, parse(name, read(t, name)))
		}
	}
	return list
}

func parse(name, text string) page {
	p := page{name: name}
	opening := regexp.MustCompile("^( *)(```+|~~~+) *([^ `]*) *([^ `]*)$")
	var prose strings.Builder
	var indent, fence string
	for i, line := range strings.Split(text, "\n") {
		switch found := opening.FindStringSubmatch(line); {
		case fence != "" && strings.TrimSpace(line) == fence:
			fence = ""
		case fence != "":
			p.blocks[len(p.blocks)-1].text += strings.TrimPrefix(line, indent) + "\n"
		case found != nil:
			indent, fence = found[1], found[2]
			paragraphs := strings.Split(strings.TrimSpace(prose.String()), "\n\n")
			p.blocks = append(p.blocks, block{kind: found[3], file: found[4], above: paragraphs[len(paragraphs)-1], line: i + 2})
		default:
			prose.WriteString(line)
		}
		prose.WriteString("\n")
	}
	p.prose = prose.String()
	return p
}

// commands returns the first line of each command in the console blocks.
func (p page) commands() []string {
	var list []string
	for _, b := range p.blocks {
		for line := range strings.SplitSeq(b.text, "\n") {
			if command, ok := strings.CutPrefix(line, "$ "); ok && b.kind == "console" {
				list = append(list, command)
			}
		}
	}
	return list
}

// startsInEmptyFolder reports whether the page's first command that needs a repository creates one.
func (p page) startsInEmptyFolder() bool {
	for _, command := range p.commands() {
		if command != "evctl --version" {
			return strings.HasPrefix(command, "git init")
		}
	}
	return false
}

// spans returns the text of the code spans, each on one line.
func (p page) spans() []string {
	var list []string
	for _, found := range regexp.MustCompile("`([^`]*)`").FindAllStringSubmatch(p.prose, -1) {
		list = append(list, strings.Join(strings.Fields(found[1]), " "))
	}
	return list
}

// anchors returns the ids that GitHub gives to the headings.
func (p page) anchors() map[string]bool {
	target, punctuation := regexp.MustCompile(`\]\([^)]*\)`), regexp.MustCompile(`[^\pL\pN_ -]`)
	ids := map[string]bool{}
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(p.prose, -1) {
		words := punctuation.ReplaceAllString(target.ReplaceAllString(heading[1], ""), "")
		first := strings.ReplaceAll(strings.ToLower(words), " ", "-")
		id := first
		for n := 1; ids[id]; n++ {
			id = fmt.Sprintf("%s-%d", first, n)
		}
		ids[id] = true
	}
	return ids
}

// links returns the targets of the inline links and the link definitions, outside code spans.
func (p page) links() []string {
	prose := regexp.MustCompile("`[^`\n]*`").ReplaceAllString(p.prose, "code")
	var targets []string
	for _, found := range regexp.MustCompile(`(?m)\]\(([^)\s]+)|^\[[^\]]+\]: +(\S+)`).FindAllStringSubmatch(prose, -1) {
		targets = append(targets, found[1]+found[2])
	}
	return targets
}
