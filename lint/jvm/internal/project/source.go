package project

import (
	"io/fs"
	"strings"
	"time"
)

// A State says whether the classes of a source can be trusted.
type State int

// The states.
const (
	Uncompiled State = iota
	Stale            // it changed after its classes were written
	Fresh
	Empty // it declares nothing that becomes a class
)

// A Source is a Java or Kotlin file.
type Source struct {
	File     string
	Module   *Module
	State    State
	Comments []Comment // that mention evctl:

	pkg      string // in the JVM's form
	modified time.Time
}

// A Comment is a comment of a source.
type Comment struct {
	Line, Column int
	Text         string
	Last         int // the last line of the statement or the method that follows
}

// IsProduction reports whether the source is where every build compiles it.
func (s *Source) IsProduction() bool {
	return strings.Contains("/"+s.File, mainSources+"java/") || strings.Contains("/"+s.File, mainSources+"kotlin/")
}

func (s *Source) read(files fs.FS) error {
	info, err := fs.Stat(files, s.File)
	if err != nil {
		return err
	}
	text, err := readFile(files, s.File)
	if err != nil {
		return err
	}
	s.modified = info.ModTime()
	s.scan(strings.TrimPrefix(string(text), "\ufeff"))
	return nil
}

// scan finds the package and the comments, and whether anything is declared.
func (s *Source) scan(text string) {
	code, comments := withoutComments(text)
	for _, c := range comments {
		if comment := text[c.start:c.end]; strings.Contains(comment, "evctl:") && len(s.Comments) < maxComments {
			line := 1 + strings.Count(text[:c.start], "\n")
			lineStart := strings.LastIndexByte(text[:c.start], '\n') + 1
			last := line
			if strings.TrimSpace(code[lineStart:c.start]) == "" {
				last += strings.Count(text[c.start:c.end+statementEnd(code[c.end:])], "\n")
			}
			s.Comments = append(s.Comments, Comment{line, c.start - lineStart + 1, strings.TrimSpace(comment), last})
		}
	}
	s.State = Empty
	for statement := range strings.FieldsFuncSeq(code, func(r rune) bool { return r == '\n' || r == ';' }) {
		switch words := strings.Fields(statement); {
		case len(words) == 0 || words[0] == "import" || strings.HasPrefix(words[0], "@file:"):
		case words[0] == "package" && len(words) > 1:
			s.pkg = strings.NewReplacer(".", "/", "`", "").Replace(words[1])
		case !strings.HasSuffix(s.File, "-info.java"):
			s.State = Uncompiled
			return
		}
	}
}

// maxComments bounds the directives of one file.
const maxComments = 1000

// A span is a range of bytes.
type span struct{ start, end int }

// withoutComments returns the text with spaces in the place of comments and of the content of literals.
func withoutComments(text string) (code string, comments []span) {
	blanked := []byte(text)
	for i := 0; i < len(text); i++ {
		length, isComment := token(text[i:])
		if length == 0 {
			continue
		}
		if isComment {
			comments = append(comments, span{i, i + length})
		}
		for end := i + length; i < end; i++ {
			blanked[i] = ' '
		}
		i--
	}
	return string(blanked), comments
}

// token returns the length of the comment or the literal that a text begins with, or 0.
func token(text string) (length int, isComment bool) {
	through := func(opening int, closing string) int {
		if i := strings.Index(text[opening:], closing); i >= 0 {
			return opening + i + len(closing)
		}
		return len(text)
	}
	switch {
	case strings.HasPrefix(text, "//"):
		return len(strings.TrimSuffix(text[:through(2, "\n")], "\n")), true
	case strings.HasPrefix(text, "/*"):
		return through(2, "*/"), true
	case strings.HasPrefix(text, `"""`):
		return through(3, `"""`), false
	case text[0] != '"' && text[0] != '\'':
		return 0, false
	}
	for length = 1; length < len(text) && text[length] != text[0] && text[length] != '\n'; length++ {
		if text[length] == '\\' {
			length++
		}
	}
	return min(length+1, len(text)), false
}

// statementEnd returns the offset of the end of the first statement or declaration: the first
// end of a line at which all brackets are closed and nothing continues.
func statementEnd(code string) int {
	depth, end := 0, 0
	inAnnotation := false
	for line := range strings.Lines(code) {
		text := strings.TrimSpace(line)
		if depth == 0 {
			inAnnotation = strings.HasPrefix(text, "@")
		}
		if strings.HasSuffix(text, "}") && depth <= 1 { // the method began on the annotation's line
			inAnnotation = false
		}
		depth += strings.Count(line, "(") + strings.Count(line, "{") - strings.Count(line, ")") - strings.Count(line, "}")
		end += len(line)
		if text == "" || depth > 0 || inAnnotation || strings.HasSuffix(text, "=") {
			continue
		}
		next := strings.TrimLeft(code[end:], " \t\r\n")
		if !strings.HasPrefix(next, ".") && !strings.HasPrefix(next, "{") && !strings.HasPrefix(next, "throws ") {
			return end - 1
		}
	}
	return len(code)
}
