package adopt

import (
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// edited returns a regular UTF-8 file after an edit, with its mode and its line ends.
// The edit gets a text in which every line ends in LF.
func (s *Survey) edited(file string, edit func(text string) (string, bool)) (File, bool) {
	info, err := os.Lstat(s.absolute(file))
	if err != nil || !info.Mode().IsRegular() {
		return File{}, false
	}
	raw, err := confined.ReadFile(s.Root, s.absolute(file))
	if err != nil || !utf8.Valid(raw) {
		return File{}, false
	}
	text := strings.ReplaceAll(string(raw), "\r\n", "\n")
	hasCRLF := len(text) < len(raw)
	text, ok := edit(strings.TrimSuffix(text, "\n") + "\n")
	if hasCRLF {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	return File{Path: file, Text: text, Mode: info.Mode().Perm()}, ok
}

// insertYAML adds an entry as the first one below some keys, and adds the keys that are missing.
// It keeps every line of the text, and so refuses flow style, anchors and aliases at those keys.
func insertYAML(text, entry string, keys ...string) (string, bool) {
	doc, err := yamldoc.Parse("", []byte(text))
	if err != nil {
		return "", false
	}
	for len(keys) > 0 && !doc.Root().Get(keys...).Exists() {
		last := len(keys) - 1
		entry = keys[last] + ":\n" + indented(entry, "  ")
		keys = keys[:last]
	}
	at, indent := len(text), ""
	if len(keys) > 0 {
		var place []any
		for _, key := range keys {
			place = append(place, key)
		}
		lines := strings.SplitAfterN(text, "\n", max(doc.Position(place...).Line, 1))
		rest := lines[len(lines)-1]
		// The line of the key, any comments, and the indentation of the first entry.
		block := regexp.MustCompile(`^([^:\n]*: *(?:#.*)?\n)(?: *(?:#.*)?\n)*( *)`).FindStringSubmatch(rest)
		if block == nil {
			return "", false
		}
		at, indent = len(text)-len(rest)+len(block[1]), block[2]
	}
	text = text[:at] + indented(entry, indent) + "\n" + text[at:]
	if doc, err = yamldoc.Parse("", []byte(text)); err != nil {
		return "", false
	}
	parent := doc.Root().Get(keys...) // below an empty key, the entry may have become a sibling
	return text, parent.IsMapping() || len(parent.Items()) > 0
}

func indented(text, indent string) string {
	return indent + strings.ReplaceAll(text, "\n", "\n"+indent)
}
