package subjects

import (
	"go/ast"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// An edit is the new text of a file, whose name is relative to the root.
type edit struct{ file, text string }

// marked returns the Go file with a directive that names the type's event. The directive has
// no version, so that lint compares the type with the newest one.
func (d declaration) marked(files fs.FS, subject string) edit {
	directive := "//evctl:event " + subject
	isDirective := func(c *ast.Comment) bool {
		unversioned, _, _ := strings.Cut(strings.TrimSpace(c.Text), "@")
		return unversioned == directive && !strings.HasSuffix(c.Text, " consumer")
	}
	if d.doc != nil && slices.ContainsFunc(d.doc.List, isDirective) {
		return edit{d.file, d.source}
	}
	before := d.source[:d.offset]
	indent := before[strings.LastIndexByte(before, '\n')+1:]
	if startsLine := strings.TrimSpace(indent) == ""; d.generated || !startsLine {
		return d.aliased(files, directive)
	}
	newline := "\n" + indent
	if strings.HasSuffix(before, "\r"+newline) {
		newline = "\r" + newline
	}
	if endsInProse(d.doc) {
		before += "//" + newline // as gofmt wants
	}
	return edit{d.file, before + directive + newline + d.source[d.offset:]}
}

func endsInProse(doc *ast.CommentGroup) bool {
	return doc != nil && strings.HasPrefix(doc.List[len(doc.List)-1].Text, "// ")
}

// aliased puts a directive on an alias in a file of its own, which a generator does not overwrite.
func (d declaration) aliased(files fs.FS, directive string) edit {
	file := path.Join(path.Dir(d.file), "evctl_events.go")
	source, err := fs.ReadFile(files, file)
	if err != nil {
		source = []byte("package " + d.pkg + "\n")
	}
	alias := "\n" + directive + "\ntype _ = " + d.name + "\n"
	if strings.Contains(strings.ReplaceAll(string(source), "\r\n", "\n"), alias) {
		return edit{file: file, text: string(source)}
	}
	return edit{file: file, text: string(source) + alias}
}
