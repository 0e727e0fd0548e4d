package sqlschema

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// maxBytes bounds one file.
const maxBytes = 64 << 20

// A Script is SQL that code applies, such as a migration of a library.
type Script struct {
	Position evctl.Position // of the call; all that the script creates has this position
	Text     string
}

// Apply applies the scripts, then reads the files in order. A file that cannot be read is one of the schema's
// Errors, and the others are applied all the same. The cache may be nil.
func Apply(fsys fs.FS, files []string, cache *diskcache.Cache, scripts ...Script) *Schema {
	s := newSchema(cache)
	for _, script := range scripts {
		a := applier{Schema: s, at: script.Position, pinned: true}
		a.file(script.Text)
	}
	tool := detect(fsys, files)
	doubt := tool.doubts()
	followed := FollowsChangelog(fsys, files)
	for _, file := range files {
		a := applier{Schema: s, at: evctl.Position{File: file, Line: 1, Column: 1}}
		text, err := read(fsys, file)
		switch {
		case err != nil:
			if isSQL(file) {
				s.Errors = append(s.Errors, Problem{a.at, err.Error()})
			}
			a.unknown("", true, err.Error())
		case path.Base(file) == sqitchPlan, followed && !isSQL(file): // List has followed it
		case !isSQL(file):
			a.unread(text, path.Base(file)+" is not SQL, and is not read; let evctl probe read the database, or name a schema dump instead of the migrations")
		case doubt(file) != "":
			a.unknown(text, false, doubt(file))
		case inOtherEngine(file, files):
			a.unknown(text, false, "the file is in a folder for another database; name the folder of the PostgreSQL migrations")
		default:
			up, down := tool.sections(text)
			a.conditions(fsys, file, up)
			if a.file(endChangesets(up)); tool.ambiguous {
				a.unknown(down, false, "the folder has the conventions of several migration tools, so a down section may run; keep to one tool")
			}
		}
	}
	return s
}

// ApplyText applies definitions that are a part of a file, and start at its first line.
func ApplyText(file, text string, cache *diskcache.Cache) *Schema {
	a := applier{Schema: newSchema(cache), at: evctl.Position{File: file, Line: 1, Column: 1}}
	a.file(text)
	return a.Schema
}

// unread records a migration in another language. A changelog of Liquibase that includes single
// files decides which of them run, and in which order.
func (a *applier) unread(text, why string) {
	selects := strings.Contains(text, "databaseChangeLog") && regexp.MustCompile(`\b(include|sqlFile)\b`).MatchString(text)
	a.gaps = append(a.gaps, gap{Problem: Problem{a.at, why}, text: strings.ToLower(text), all: selects, creates: true})
}

func read(fsys fs.FS, file string) (string, error) {
	if info, err := fs.Stat(fsys, file); err == nil && info.Size() > maxBytes {
		return "", fmt.Errorf("%d bytes are over the limit of %d for one migration; name a schema dump instead of the migrations", info.Size(), maxBytes)
	}
	raw, err := fs.ReadFile(fsys, file)
	if err == nil {
		raw, err = textenc.ToUTF8(raw)
	}
	if err == nil && (!utf8.Valid(raw) || slices.Contains(raw, 0)) {
		err = fmt.Errorf("the file is not valid text: save it as UTF-8")
	}
	if err == nil && bytes.HasPrefix(raw, []byte("version https://git-lfs.")) {
		err = fmt.Errorf("the file is a pointer of Git LFS: run git lfs pull, or name a schema dump instead of the migrations")
	}
	return string(raw), err
}

// placeholder starts the identifier that replaces a template action.
const placeholder = "_t__"

func isTemplate(name string) bool {
	return strings.Contains(name, "{{") || strings.Contains(name, "${") || strings.Contains(name, placeholder)
}

// file applies the text of one file. Template actions are accepted where a name can stand.
func (a *applier) file(text string) {
	text = a.definitions(text)
	p := parseSQL(a.cache, text)
	advice := "migrations are read as PostgreSQL"
	if p.Error != "" && isTemplate(text) {
		advice = "a template action is understood only in place of a name; name a folder of rendered migrations"
		text = regexp.MustCompile(`\{\{.+?\}\}|\$\{.+?\}`).ReplaceAllStringFunc(text, func(action string) string {
			return placeholder + strings.Repeat("_", len(action)-len(placeholder))
		})
		p = parseSQL(a.cache, text)
	}
	if p.Error != "" {
		characters := []rune(strings.TrimRight(text, " \r\n"))
		a.advance(string(characters[:min(max(p.Cursor-1, 0), len(characters))]))
		a.Errors = append(a.Errors, Problem{a.at, p.Error + "; " + advice})
		a.unknown(text, false, p.Error)
		return
	}
	done := 0
	for _, raw := range p.Tree.list("stmts") {
		start, end := span(text, raw)
		a.advance(text[done:start])
		done = start
		a.statement(raw.get("stmt"), text[start:end])
	}
	if a.begun {
		a.rollBack("the migration does not commit its transaction")
	}
}

// span returns the offsets of a statement without the comments before it.
func span(text string, raw node) (start, end int) {
	start, end = raw.number("stmt_location"), len(text)
	if n := raw.number("stmt_len"); n > 0 {
		end = start + n
	}
	rest := text[start:end]
	for {
		switch rest = strings.TrimLeft(rest, " \t\r\n"); {
		case strings.HasPrefix(rest, "--"):
			_, rest, _ = strings.Cut(rest, "\n")
		case strings.HasPrefix(rest, "/*") && strings.Count(rest, "/*") == 1:
			_, rest, _ = strings.Cut(rest, "*/")
		default:
			return end - len(rest), end
		}
	}
}

// advance moves the position over a text.
func (a *applier) advance(text string) {
	if a.pinned {
		return
	}
	if i := strings.LastIndexByte(text, '\n'); i >= 0 {
		a.at.Line, a.at.Column, text = a.at.Line+strings.Count(text, "\n"), 1, text[i+1:]
	}
	a.at.Column += utf8.RuneCountInString(text)
}
