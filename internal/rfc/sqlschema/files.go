package sqlschema

import (
	"cmp"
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

// maxBytes bounds one file: its syntax tree takes about a hundred times as much memory.
const maxBytes = 2 << 20

// List returns the up migrations below a folder, or a single file, in the order in which
// they are applied: by version, then those without a version by name.
func List(fsys fs.FS, root string) ([]string, error) {
	flyway := regexp.MustCompile(`^[vb](\d+(?:[._]\d+)*)__`)
	numbered := regexp.MustCompile(`(?:^|/)v?(\d+(?:[.-]\d+)*)`)
	digits := regexp.MustCompile(`0*(\d+)`)
	skipped := regexp.MustCompile(`(^|[._-])down\.sql$|^u\d[\d._]*__|_test\.go$`)
	var files []string
	versions := map[string][]string{}
	err := fs.WalkDir(fsys, root, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		name := strings.ToLower(entry.Name())
		isCode := path.Ext(name) == ".go" && numbered.MatchString(name)
		if path.Ext(name) != ".sql" && !isCode || skipped.MatchString(name) {
			return nil
		}
		found := flyway.FindAllStringSubmatch(name, 1)
		if found == nil && !strings.HasPrefix(name, "r__") {
			found = numbered.FindAllStringSubmatch(strings.ToLower(strings.TrimPrefix(file, root+"/")), -1)
		}
		for _, version := range found {
			for _, number := range digits.FindAllStringSubmatch(version[1], -1) {
				versions[file] = append(versions[file], fmt.Sprintf("%30s", number[1]))
			}
		}
		if found == nil {
			versions[file] = []string{"last"}
		}
		files = append(files, file)
		return nil
	})
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(slices.Compare(versions[a], versions[b]), cmp.Compare(a, b)) })
	return files, err
}

// A Script is SQL that code applies, such as a migration of a library.
type Script struct {
	Position evctl.Position // of the call; all that the script creates has this position
	Text     string
}

// Apply applies the scripts, then reads the files in order. A file that cannot be read is one of the schema's
// Errors, and the others are applied all the same. The cache may be nil.
func Apply(fsys fs.FS, files []string, cache *diskcache.Cache, scripts ...Script) *Schema {
	s := &Schema{}
	for _, script := range scripts {
		a := applier{Schema: s, cache: cache, at: script.Position, pinned: true}
		a.file(script.Text)
	}
	for _, file := range files {
		a := applier{Schema: s, cache: cache, at: evctl.Position{File: file, Line: 1, Column: 1}}
		text, err := read(fsys, file)
		switch {
		case err != nil:
			s.Errors = append(s.Errors, Problem{a.at, err.Error()})
			a.unknown("", true, err.Error())
		case path.Ext(file) == ".go":
			a.unknown(text, false, "a migration written in Go is not read")
		default:
			a.file(upSection(text))
		}
	}
	return s
}

func read(fsys fs.FS, file string) (string, error) {
	if info, err := fs.Stat(fsys, file); err == nil && info.Size() > maxBytes {
		return "", fmt.Errorf("%d bytes are over the limit of %d for one migration; move data out of the folder or split the file", info.Size(), maxBytes)
	}
	raw, err := fs.ReadFile(fsys, file)
	if err == nil {
		raw, err = textenc.ToUTF8(raw)
	}
	if err == nil && (!utf8.Valid(raw) || slices.Contains(raw, 0)) {
		err = fmt.Errorf("the file is not valid text: save it as UTF-8")
	}
	return string(raw), err
}

// upSection empties the lines of down sections, and the guards that pg_dump writes for psql.
func upSection(text string) string {
	var out strings.Builder
	up, archive := true, false
	for line := range strings.Lines(text) {
		if comment, ok := strings.CutPrefix(strings.TrimSpace(line), "--"); ok {
			words := append(strings.Fields(strings.ToLower(comment)), "", "")
			switch tool, next := words[0], words[1]; {
			case (tool == "+goose" || tool == "+migrate") && (next == "up" || next == "down"):
				up = next == "up"
			case tool == "migrate:up" || tool == "migrate:down":
				up = tool == "migrate:up"
			case strings.Contains(comment, "create above / drop below"): // tern
				up = false
			case tool == "atlas:txtar":
				archive = true
			case archive && next == "--":
				up = tool == "migration.sql"
			}
		}
		if !up || strings.HasPrefix(line, `\restrict `) || strings.HasPrefix(line, `\unrestrict `) {
			line = "\n"
		}
		out.WriteString(line)
	}
	return out.String()
}

// placeholder starts the identifier that replaces a template action.
const placeholder = "_t__"

func isTemplate(name string) bool {
	return strings.Contains(name, "{{") || strings.Contains(name, "${") || strings.Contains(name, placeholder)
}

// file applies the text of one file. Template actions are accepted where a name can stand.
func (a *applier) file(text string) {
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
