package fixes

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// An entry is one way to follow a rule's advice: the section RULE or RULE,VARIANT of
// testdata/FAMILY.txtar. The first word of a line says what the line does:
//
//	@ FILE      selects the file of the next edits
//	- TEXT      finds the first TEXT, in which … stands for any text
//	+ TEXT      replaces what was found, or else is appended
//	mv FILE     moves the selected file
//	$ ARGS      runs evctl
//	like ENTRY  repeats the lines of another entry
//	init        marks the edits above as part of the example
//	merge       marks the edits above as merged after evctl init
//	debt RULE   wants a warning with a due date, also in the hook and on main
//	known RULE  wants an inherited finding, which check --all counts
//	fails RULE  wants an error, because the change is more than a fix
//	stays       allows the rule's finding to remain as a note or a warning, or a merge to have fixed it
//	alone       gives a compat entry a repository of its own
//	repair      wants no finding in the example, whose published version check skips
//	# TEXT      is a comment
type entry struct {
	name, rule           string
	example              map[string]string
	setup, merged, fix   []edit
	debt, known, errors  []string
	stays, alone, repair bool
}

type edit struct {
	file, moveTo      string
	old, new, command []string
}

// entries reads the entries of a family, and fails if a rule has none.
func entries(t *testing.T, family string) (all []*entry) {
	sections := readArchive(t, "testdata/"+family+".txtar")
	pages, _ := filepath.Glob("../../../docs/rules/" + family + "/*.md") // generated, one for each rule
	if len(pages) == 0 {
		t.Fatalf("no page of a %s rule was found", family)
	}
	for _, page := range pages {
		if rule := strings.TrimSuffix(filepath.Base(page), ".md"); sections[rule] == "" {
			t.Errorf("%s/%s has no entry: add its fix to testdata/%[1]s.txtar", family, rule)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sections)) {
		rule, _, _ := strings.Cut(name, ",")
		e := &entry{name: name, rule: family + "/" + rule}
		e.example = readArchive(t, "../../../"+family+"/rules/testdata/"+rule+".txtar")
		delete(e.example, "want")
		e.parse(t, sections, name)
		all = append(all, e)
	}
	return all
}

func (e *entry) parse(t *testing.T, sections map[string]string, name string) {
	var file, previous string
	for line := range strings.SplitSeq(strings.TrimSpace(sections[name]), "\n") {
		word, rest, _ := strings.Cut(line, " ")
		startsEdit := word == "-" && previous != "-" || word == "+" && previous != "-" && previous != "+"
		if startsEdit {
			e.fix = append(e.fix, edit{file: file})
		}
		switch last := len(e.fix) - 1; word {
		case "@":
			file = rest
		case "-":
			e.fix[last].old = append(e.fix[last].old, rest)
		case "+":
			e.fix[last].new = append(e.fix[last].new, rest)
		case "mv":
			e.fix = append(e.fix, edit{file: file, moveTo: rest})
		case "$":
			e.fix = append(e.fix, edit{command: strings.Fields(rest)})
		case "like":
			e.parse(t, sections, rest)
			e.debt, e.errors = nil, nil
		case "init":
			e.setup, e.fix = append(e.setup, e.fix...), nil
		case "merge":
			e.merged, e.fix = append(e.merged, e.fix...), nil
		case "debt":
			e.debt = append(e.debt, rest)
		case "known":
			e.known = append(e.known, rest)
		case "fails":
			e.errors = append(e.errors, rest)
		case "stays":
			e.stays = true
		case "repair":
			e.repair = true
		case "alone":
			e.alone = true
		case "#":
		default:
			t.Fatalf("entry %s: cannot read the line %q", name, line)
		}
		previous = word
	}
}

func readArchive(t *testing.T, name string) map[string]string {
	archive, err := txtar.ParseFile(name)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, f := range archive.Files {
		files[f.Name] = string(f.Data)
	}
	return files
}
