package adopt

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// setKey gives a key of a YAML file, such as registry.url, a string value. Comments, the
// style, the byte order mark and the line ends stay.
func setKey(f *File, key, value string) error {
	body := strings.TrimPrefix(f.Text, "\ufeff")
	mark := strings.TrimSuffix(f.Text, body)
	text := strings.ReplaceAll(body, "\r\n", "\n")
	doc, err := yamldoc.Parse(f.Path, []byte(text))
	keys := strings.Split(key, ".")
	if err != nil || doc.Root().Get(keys...).Text() == value {
		return err
	}
	for _, edit := range candidateEdits(text, doc.Root(), keys, strconv.Quote(value)) {
		after, err := yamldoc.Parse(f.Path, []byte(edit))
		if err != nil || after.Root().Get(keys...).Text() != value {
			continue
		}
		if text != body {
			edit = strings.ReplaceAll(edit, "\n", "\r\n")
		}
		f.Text = mark + edit
		return nil
	}
	return usage.Errorf("set the key by hand, and run the command again", "%s: cannot set %s to %q", doc.Position(keys[0]), key, value)
}

// keyAndValue matches a key, and then a scalar or an empty mapping on the key's line.
var keyAndValue = regexp.MustCompile(`^([^:\n]*:)(?:[ \t]*(?:"[^"\n]*"|'[^'\n]*'|(?:\{[\s\w]*\}|[^\s,}#])+))?`)

// candidateEdits returns the text with the key set, once for each style that the text may have.
// Only parsing tells which edit fits.
func candidateEdits(text string, root yamldoc.Node, keys []string, value string) (edits []string) {
	last := len(keys) - 1
	if !root.Get(keys...).Exists() {
		if block, ok := insertYAML(text, keys[last]+": "+value, keys[:last]...); ok {
			edits = append(edits, block)
		}
	}
	entry := ""
	for _, key := range slices.Backward(keys) {
		if root.Get(keys...).Exists() {
			break
		}
		entry = key + ": " + value
		value, keys = "{"+entry+"}", keys[:len(keys)-1]
	}
	parent := root.Get(keys...)
	if members := parent.Entries(); len(members) > 0 {
		first := members[0].Value
		before, rest := cutAt(text, first)
		indent := strings.Repeat(" ", first.Position().Column-1)
		return append(edits, before+entry+", "+rest, before+entry+"\n"+indent+rest)
	}
	before, rest := cutAt(text, parent)
	if old := keyAndValue.FindStringSubmatch(rest); old != nil {
		edits = append(edits, before+old[1]+" "+value+rest[len(old[0]):])
	}
	return edits
}

// cutAt splits a text before the key of a node.
func cutAt(text string, node yamldoc.Node) (before, rest string) {
	at := node.Position()
	lines := strings.SplitAfterN(text, "\n", max(at.Line, 1))
	rest = lines[len(lines)-1]
	rest = rest[min(max(at.Column-1, 0), len(rest)):]
	return strings.TrimSuffix(text, rest), rest
}
