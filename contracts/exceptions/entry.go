package exceptions

import (
	"cmp"
	"errors"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// errShape is a file whose entries cannot be told apart by their lines.
var errShape = errors.New("cannot edit the exceptions file: each entry must start on its own line, after a dash")

// keyOrder is where a new key of an entry goes: after the last of those before
// it that the entry has.
var keyOrder = []string{"id", "rules", "match", "reason", "owner", "filed_at", "decision", "decided_at", "approver", "expires_at", "renews", "closed_at"}

// An editor collects changes to the entries of a file and applies them in one
// pass. All positions refer to the original text.
type editor struct {
	text    string
	newline string
	lines   []int                   // where each line starts, then the end of the text
	entries map[string]yamldoc.Node // by id
	edits   []edit
}

// An edit replaces a range of bytes.
type edit struct {
	start, end int
	text       string
}

// openEditor parses a file for editing.
func openEditor(name, text string, resolve func(string) (string, bool)) (*File, *editor, error) {
	doc, err := yamldoc.ParseLarge(name, []byte(text))
	if err != nil {
		return nil, nil, err
	}
	file, err := decode(name, doc, resolve)
	if err != nil {
		return nil, nil, err
	}
	e := &editor{text: text, newline: exceptionfile.Newline(text), lines: []int{0}, entries: map[string]yamldoc.Node{}}
	for line := range strings.Lines(text) {
		e.lines = append(e.lines, e.lines[len(e.lines)-1]+len(line))
	}
	e.lines[0] = len(text) - len(strings.TrimPrefix(text, "\ufeff"))
	for _, node := range slices.Backward(doc.Root().Get("exceptions").Items()) { // the first of an id wins
		e.entries[node.Get("id").Text()] = node
	}
	return file, e, nil
}

// result returns the text with all edits applied.
func (e *editor) result() (string, error) {
	if !utf8.ValidString(e.text) {
		return "", errors.New("cannot edit the exceptions file: save it as UTF-8")
	}
	slices.SortStableFunc(e.edits, func(a, b edit) int { return cmp.Compare(a.start, b.start) })
	var out strings.Builder
	done := 0
	for _, edit := range e.edits {
		if edit.start < done { // entries share text through an alias
			return "", errShape
		}
		out.WriteString(e.text[done:edit.start])
		out.WriteString(edit.text)
		done = edit.end
	}
	out.WriteString(e.text[done:])
	return out.String(), nil
}

// offset returns where a position is, in bytes.
func (e *editor) offset(p evctl.Position) int {
	if p.Line < 1 || p.Line >= len(e.lines) {
		return len(e.text)
	}
	return min(e.lines[p.Line-1]+p.Column-1, len(e.text))
}

// line returns a line with its ending, counted from 0.
func (e *editor) line(i int) string { return e.text[e.lines[i]:e.lines[i+1]] }

// set sets a key of an entry to a plain or quoted scalar. The key that it
// replaces or follows must be one, too. Set an entry's keys in keyOrder.
func (e *editor) set(id, key, value string) {
	entry := e.entries[id]
	flow := strings.HasPrefix(e.text[e.offset(entry.Position()):], "{")
	if member := entry.Get(key); member.Exists() {
		start, end := e.span(member, flow)
		if strings.HasSuffix(e.text[:start], ":") { // a key without a value
			value = " " + value
		}
		e.edits = append(e.edits, edit{start, end, value})
		return
	}
	var previous yamldoc.Node
	for _, k := range slices.Backward(keyOrder[:slices.Index(keyOrder, key)]) {
		if previous = entry.Get(k); previous.Exists() {
			break
		}
	}
	_, end := e.span(previous, flow)
	separator := ", "
	if !flow {
		rest, _, _ := strings.Cut(e.text[end:], "\n")
		end += len(strings.TrimSuffix(rest, "\r"))
		separator = e.newline + strings.Repeat(" ", max(entry.Position().Column-1, 0))
	}
	e.edits = append(e.edits, edit{end, end, separator + key + ": " + value})
}

// span returns where the scalar of a member starts and ends.
func (e *editor) span(member yamldoc.Node, flow bool) (start, end int) {
	start = e.offset(member.Position())
	start += strings.IndexByte(e.text[start:], ':') + 1
	start += len(e.text[start:]) - len(strings.TrimLeft(e.text[start:], " "))
	rest := e.text[start:]
	if quote := rest[:min(1, len(rest))]; quote == `"` || quote == "'" {
		return start, start + endOfQuoted(rest, quote)
	}
	stops := "\n"
	if flow {
		stops = "\n,}"
	}
	if n := strings.IndexAny(rest, stops); n >= 0 {
		rest = rest[:n]
	}
	rest, _, _ = strings.Cut(rest, " #")
	return start, start + len(strings.TrimRight(rest, " \r"))
}

// endOfQuoted returns the length of the quoted scalar that text begins with.
func endOfQuoted(text, quote string) int {
	for i := 1; i < len(text); i++ {
		switch {
		case quote == `"` && text[i] == '\\':
			i++
		case quote == "'" && strings.HasPrefix(text[i:], "''"):
			i++
		case text[i:i+1] == quote:
			return i + 1
		}
	}
	return len(text)
}

// replace puts one comment in place of an entry's lines. Comments in the entry
// and after it stay.
func (e *editor) replace(id, comment string) error {
	at := e.entries[id].Position()
	first, count := at.Line-1, len(e.lines)-1
	if first < 0 || first >= count {
		return errShape
	}
	before := e.text[e.lines[first]:e.offset(at)]
	if strings.TrimSpace(before) != "-" {
		return errShape
	}
	dash := strings.Index(before, "-")
	last := first
	for i := first + 1; i < count; i++ {
		line := e.line(i)
		if text := strings.TrimSpace(line); text == "" || strings.HasPrefix(text, "#") {
			continue
		}
		if len(line)-len(strings.TrimLeft(line, " ")) <= dash {
			break
		}
		last = i
	}
	indent := strings.Repeat(" ", dash)
	ending := e.line(last)[len(strings.TrimRight(e.line(last), "\r\n")):]
	kept := []string{indent + "# " + comment + ending}
	for i := first; i <= last; i++ {
		if text := strings.TrimLeft(e.line(i), " "); strings.HasPrefix(text, "#") {
			kept = append(kept, indent+text)
		}
	}
	e.edits = append(e.edits, edit{e.lines[first], e.lines[last+1], strings.Join(kept, "")})
	return nil
}

// verify requires a changed file to hold the given exceptions and no new faults.
func verify(name, text string, want []Exception, faults int, resolve func(string) (string, bool)) error {
	if err := exceptionfile.CheckSize(text); err != nil {
		return err
	}
	after, err := Parse(name, []byte(text), resolve)
	if err != nil || len(after.faults) != faults || len(after.Exceptions) != len(want) {
		return errShape
	}
	for i := range want {
		got, want := after.Exceptions[i], want[i]
		got.Position, got.places, want.Position, want.places = evctl.Position{}, nil, evctl.Position{}, nil
		if !reflect.DeepEqual(got, want) {
			return errShape
		}
	}
	return nil
}
