//go:build trials

package histories

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strconv"
	"strings"
)

// A project is a set of subjects that changes at random.
type project struct {
	random       *rand.Rand
	layout       layout
	format       format
	byTag        bool
	root         string
	coverage     string // a line of evctl.yaml
	keepsPaths   bool   // evctl.yaml is not edited when the root moves
	hasNamesakes bool
	indent       int // of each line of each schema
	subjects     []*subject
	shared       message
	lastID       int
}

type subject struct {
	name, folder string
	versions     [][]message // a file that is edited in place shows the last
	refers       bool        // to the shared message
	hasLatest    bool        // a copy of the last version file
	deleted      bool
}

const firstRoot = "schemas"

// newProject takes each layout with each format in turn.
func newProject(seed int) *project {
	p := &project{random: rand.New(rand.NewPCG(uint64(seed), 0)), root: firstRoot}
	p.layout = layouts[seed%len(layouts)]
	p.format = p.layout.formats[seed%len(p.layout.formats)]
	p.byTag = p.oneIn(4)
	p.coverage = pick(p, "", "coverage: strict", fullCoverage, fullCoverage) // as evctl init wrote until 0.4, in 0.5, and later
	p.keepsPaths = p.oneIn(2)
	// Under a path with a wildcard, namesakes are a fault that would decide most verdicts.
	p.hasNamesakes = strings.Contains(p.layout.path, "FOLDER") && (!strings.Contains(p.layout.config, "*") || p.oneIn(2))
	p.shared = message{"Shared", p.newFields(3)}
	for range 3 {
		p.addSubject()
	}
	if p.oneIn(2) {
		p.addNamesake(p.subjects[0])
	}
	return p
}

func (p *project) oneIn(n int) bool { return p.random.IntN(n) == 0 }

func pick[T any](p *project, choices ...T) T { return choices[p.random.IntN(len(choices))] }

func (p *project) newName() string {
	p.lastID++
	return fmt.Sprintf("event%c%c", 'a'+p.lastID/26%26, 'a'+p.lastID%26)
}

func (p *project) newFields(count int) (fields []field) {
	for range count {
		p.lastID++
		fields = append(fields, field{id: p.lastID})
	}
	return fields
}

func (p *project) newMessage() message { return message{"M" + p.newName(), p.newFields(4)} }

func (p *project) addSubject() *subject {
	first := []message{p.newMessage()}
	if p.format.holdsAll {
		first = append(first, p.newMessage())
	}
	added := &subject{name: p.newName(), folder: "orders", versions: [][]message{first}, refers: p.oneIn(2), hasLatest: p.oneIn(3)}
	p.subjects = append(p.subjects, added)
	return added
}

// addNamesake adds an unrelated subject, which has the name of s if the project allows that.
func (p *project) addNamesake(s *subject) {
	added, folder := p.addSubject(), pick(p, "bank", "shop", "users")
	if !p.hasNamesakes || p.isTaken(folder, s.name) {
		return
	}
	added.folder, added.name = folder, s.name
	if p.hasDocuments() {
		added.versions[0][0].name = s.versions[0][0].name
	}
}

func (p *project) hasDocuments() bool { return strings.HasSuffix(p.layout.name, "documents") }

func (p *project) isTaken(folder, name string) bool {
	return slices.ContainsFunc(p.subjects, func(s *subject) bool { return s.folder == folder && s.name == name })
}

// move puts a subject into one of the folders, unless a namesake is there.
func (p *project) move(s *subject, folders ...string) {
	if folder := pick(p, folders...); !p.isTaken(folder, s.name) {
		s.folder = folder
	}
}

func (p *project) moveRoot() { p.root = pick(p, firstRoot, "contracts", "api/events") }

// nextVersion adds a copy of the last version, and returns the copy.
func (s *subject) nextVersion() *[]message {
	s.versions = append(s.versions, slices.Clone(s.versions[len(s.versions)-1]))
	return &s.versions[len(s.versions)-1]
}

// change makes one random change.
func (p *project) change() {
	s := pick(p, p.subjects...)
	switch p.random.IntN(21) {
	case 0:
		p.addSubject()
	case 1:
		s.deleted = true
	case 2, 3:
		p.restore()
	case 4:
		p.move(s, "orders", "billing", "größe")
	case 5: // git sees no rename
		p.move(s, "orders", "billing")
		(*s.nextVersion())[0].fields = p.newFields(12)
	case 6:
		s.name = p.newName()
	case 7:
		p.moveRoot()
	case 8:
		p.edit(&p.shared)
	case 9:
		s.versions = s.versions[:max(1, len(s.versions)-1)]
	case 10:
		p.edit(&pick(p, s.versions...)[0])
	case 11, 12:
		moveMessage(s, pick(p, p.subjects...))
	case 13, 14:
		p.addNamesake(s)
	case 15: // git sees no rename, although the schemas are the same
		p.moveRoot()
		p.indent = (p.indent + 2) % 6
	case 16: // git sees renames, but no file is the same
		p.moveRoot()
		for _, moved := range p.subjects {
			m := &(*moved.nextVersion())[0]
			m.fields = slices.Concat(m.fields, p.newFields(1))
		}
	case 17:
		if p.oneIn(4) {
			p.coverage = fullCoverage
		}
	default:
		p.edit(&(*s.nextVersion())[0])
	}
}

// edit adds a field, removes one, or changes a type.
func (p *project) edit(m *message) {
	m.fields = slices.Clone(m.fields)
	at := p.random.IntN(len(m.fields))
	switch {
	case p.oneIn(2):
		m.fields[at].isNumber = !m.fields[at].isNumber
	case p.oneIn(3) && len(m.fields) > 1:
		m.fields = slices.Delete(m.fields, at, at+1)
	default:
		m.fields = append(m.fields, p.newFields(1)...)
	}
}

func (p *project) restore() {
	for _, s := range p.subjects {
		if s.deleted && p.oneIn(2) {
			p.move(s, "orders", "billing")
			p.edit(&s.versions[len(s.versions)-1][0])
		}
		s.deleted = false
	}
}

func moveMessage(from, to *subject) {
	messages := from.versions[len(from.versions)-1]
	isNamesake := func(m message) bool { return m.name == messages[0].name }
	if len(messages) == 1 || slices.ContainsFunc(to.versions[len(to.versions)-1], isNamesake) {
		return
	}
	*from.nextVersion() = slices.Clone(messages[1:])
	target := to.nextVersion()
	*target = append(*target, messages[0])
}

// files returns the texts of the project by path.
func (p *project) files() map[string]string {
	files := map[string]string{}
	if p.layout.config != "" {
		files["evctl.yaml"] = p.config()
	}
	sharedFormat := p.format
	if p.hasDocuments() {
		sharedFormat = jsonSchema
	}
	sharedFile := path.Join(p.root, "shared"+sharedFormat.ending)
	if p.format.ending == avro.ending { // a record is found by its name, among the subjects
		sharedFile = p.expand(p.layout.path, &subject{name: "shared", folder: "orders"}, 1)
	}
	files[sharedFile] = p.indented(sharedFormat.write([]message{p.shared}, ""))
	for _, s := range p.subjects {
		if !s.deleted {
			p.writeSubject(files, s, path.Base(sharedFile))
		}
	}
	return files
}

func (p *project) config() string {
	text := "version: 1\n" + p.layout.config + "\n"
	if p.keepsPaths {
		text = strings.ReplaceAll(text, "ROOT", firstRoot)
	}
	if p.layout.config != fullCoverage {
		text += p.coverage + "\n"
	}
	if p.byTag {
		text += "published: {tags: \"v*\"}\n"
	}
	return p.expand(text, &subject{}, 0)
}

func (p *project) indented(text string) string {
	margin := strings.Repeat(" ", p.indent)
	return margin + strings.ReplaceAll(text, "\n", "\n"+margin)
}

func (p *project) writeSubject(files map[string]string, s *subject, sharedName string) {
	reference := ""
	if s.refers {
		reference = strings.Repeat("../", strings.Count(p.layout.path, "/")-1) + sharedName
	}
	for i, messages := range s.versions {
		file := p.expand(p.layout.path, s, i+1)
		files[file] = p.indented(p.format.write(messages, reference))
		if s.hasLatest && strings.Contains(p.layout.path, "VERSION") {
			files[path.Join(path.Dir(file), "latest"+p.format.ending)] = files[file]
		}
	}
}

func (p *project) expand(text string, s *subject, version int) string {
	return strings.NewReplacer("ROOT", p.root, "FOLDER", s.folder, "NAME", s.name, "VERSION", strconv.Itoa(version), ".EXT", p.format.ending).Replace(text)
}
