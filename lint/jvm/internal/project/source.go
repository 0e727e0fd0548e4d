package project

import (
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/syntax/jvmtext"
)

// A State says whether the classes of a source can be trusted.
type State int

// The states. The order matters: readClasses uses max, so that Fresh wins over Stale, and Stale over Uncompiled.
const (
	Uncompiled State = iota // no class of the source was found
	Stale                   // the source changed after its classes were written
	Fresh                   // the source has an up-to-date class
	Empty                   // the source declares nothing that becomes a class
)

// A Source is a Java or Kotlin file.
type Source struct {
	File     string
	Module   *Module
	State    State
	Comments []Comment // only the comments that contain "evctl:"

	pkg      string // the package in the JVM's form, as in com/example/shop
	modified time.Time
}

// A Comment is a comment of a source.
type Comment struct {
	Line, Column int
	Text         string
	Last         int    // the last line of the statement or the method that follows
	Class        string // the class in whose header the comment stands, or before it, in the JVM's form; or ""
}

// IsProduction reports whether the source is in src/main/java or src/main/kotlin, which every build compiles.
func (s *Source) IsProduction() bool {
	return strings.Contains("/"+s.File, mainSources+"java/") || strings.Contains("/"+s.File, mainSources+"kotlin/")
}

// read notes when the source was modified, and scans its text.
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

// scan finds the package and the directive comments, and whether anything is declared.
func (s *Source) scan(text string) {
	code, comments := jvmtext.WithoutComments(text)
	for _, c := range comments {
		if strings.Contains(text[c.Start:c.End], "evctl:") && len(s.Comments) < maxComments {
			s.Comments = append(s.Comments, commentAt(c, text, code))
		}
	}
	s.scanHeader(code)
	if strings.Contains(text, "evctl:event") {
		s.attachComments(Declarations(s.File, text))
	}
}

// attachComments sets the class of each comment that has one.
func (s *Source) attachComments(classes []*Declaration) {
	for i, c := range s.Comments {
		for _, d := range classes {
			if d.after <= c.Line && c.Line <= d.Line && s.Comments[i].Class == "" {
				s.Comments[i].Class = path.Join(s.pkg, d.Name)
			}
		}
	}
}

// commentAt describes a comment of a text; code is the text without comments.
// A comment after code covers its own line, and any other comment covers the next statement.
func commentAt(c jvmtext.Span, text, code string) Comment {
	line := 1 + strings.Count(text[:c.Start], "\n")
	lineStart := strings.LastIndexByte(text[:c.Start], '\n') + 1
	last := line
	startsLine := strings.TrimSpace(code[lineStart:c.Start]) == ""
	if startsLine {
		end := c.End + jvmtext.StatementEnd(code[c.End:])
		last += strings.Count(text[c.Start:end], "\n")
	}
	return Comment{Line: line, Column: c.Start - lineStart + 1, Text: strings.TrimSpace(text[c.Start:c.End]), Last: last}
}

// scanHeader reads up to the first declaration. It sets the package, and the state Empty or Uncompiled.
func (s *Source) scanHeader(code string) {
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
