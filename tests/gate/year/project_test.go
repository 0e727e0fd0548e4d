package year

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strconv"
	"strings"
)

// A layout gives the paths of a schema's files below the project's root.
type layout struct {
	name    string
	root    string // at the time of evctl init
	schema  string // without the extension
	example string // optional
}

// The numbers of layouts and formats are coprime, so that consecutive seeds reach every pair.
var layouts = []layout{
	{name: "folders", root: "contracts", schema: "FOLDER/NAME"},
	{name: "catalogue", root: "contracts", schema: "FOLDER/NAME/schema", example: "FOLDER/NAME/examples/plain.json"},
	{name: "versions", root: "contracts", schema: "FOLDER/NAME/vVERSION"},
	{name: "flat", root: "contracts", schema: "NAME"},
	{name: "registry", root: "schemas", schema: "events/NAME/VERSION"},
}

func (l layout) hasVersions() bool { return strings.Contains(l.schema, "VERSION") }
func (l layout) hasFolders() bool  { return strings.Contains(l.schema, "FOLDER") }

// A project is the model of the files that a team writes by hand.
type project struct {
	random        *rand.Rand
	layout        layout
	format        format
	root, readme  string
	events, types []*schema
	documents     []document
	consumed      *schema // the event whose first field a consumer reads, and whose second field was removed before evctl init
	indent        int     // of each line of each schema
	lastID        int
}

type schema struct {
	name, folder string
	fileName     string // namesakes have the same
	versions     [][]field
	published    bool
}

// A document is an AsyncAPI document with one message. A document is edited in place in every layout.
type document struct {
	*schema
	header   string
	isInRoot bool // the document lies among the schemas, and moves with the root
}

// A field is optional. Its type is string by default.
type field struct {
	name      string
	isNumber  bool
	isRemoved bool // the field keeps its place, which gives the Protobuf numbers
	shared    *schema
}

func (s *schema) add(f field) {
	s.versions = append(s.versions, append(slices.Clone(last(s.versions)), f))
}

// retype changes the type of a field. A removed field returns.
func (s *schema) retype(index int) {
	fields := slices.Clone(last(s.versions))
	fields[index].isNumber = !fields[index].isNumber
	fields[index].isRemoved = false
	s.versions = append(s.versions, fields)
}

func (s *schema) remove(index int) {
	fields := slices.Clone(last(s.versions))
	fields[index].isRemoved = true
	s.versions = append(s.versions, fields)
}

func newProject(seed int) *project {
	p := &project{
		random: rand.New(rand.NewPCG(uint64(seed), 0)),
		layout: layouts[seed%len(layouts)],
		format: formats[seed%len(formats)],
	}
	p.root = p.layout.root
	p.types = []*schema{p.newSchema("type", "common")}
	for _, folder := range []string{"orders", "orders", "orders", "billing"} {
		event := p.newSchema("event", folder)
		event.add(field{name: p.newName("field"), shared: p.types[0]})
		p.events = append(p.events, event)
	}
	p.consumed = p.events[0]
	if seed%4 < 2 { // in the other years, evctl init sees no namesakes
		p.addNamesake()
	}
	if seed%2 == 1 { // in the other years, evctl init sees no document
		p.addDocument()
	}
	return p
}

// newName returns a unique name. The suffix keeps the number from looking like a version.
func (p *project) newName(prefix string) string {
	p.lastID++
	return fmt.Sprintf("%s%03dx", prefix, p.lastID)
}

func (p *project) newSchema(prefix, folder string) *schema {
	fields := []field{{name: p.newName("field")}, {name: p.newName("field")}}
	name := p.newName(prefix)
	return &schema{name: name, fileName: name, folder: folder, versions: [][]field{fields}}
}

func (p *project) pickEvent() *schema { return pick(p.random, p.events) }

// pickUnconsumed returns an event whose breaks can be accepted.
func (p *project) pickUnconsumed() *schema { return pick(p.random, p.events[1:]) }

func (p *project) publish() {
	for _, event := range p.events {
		event.published = true
	}
	for _, d := range p.documents {
		d.published = true
	}
}

func (s *schema) expand(pattern string, version int) string {
	return strings.NewReplacer("FOLDER", s.folder, "NAME", s.fileName, "VERSION", strconv.Itoa(version)).Replace(pattern)
}

// file returns the path of a version, relative to the root.
func (p *project) file(s *schema, version int) string {
	return s.expand(p.layout.schema, version) + p.format.extension
}

// documentPath returns the path of a document in the repository.
func (p *project) documentPath(d document) string {
	if d.isInRoot {
		return path.Join(p.root, d.name+".yaml")
	}
	return path.Join("services", d.name, "asyncapi.yaml")
}

// files returns the project's texts by path. In a layout without versions, the last version overwrites the others.
func (p *project) files() map[string]string {
	files := map[string]string{"README.md": p.readme}
	for _, s := range slices.Concat(p.types, p.events) {
		for i, fields := range s.versions {
			files[path.Join(p.root, p.file(s, i+1))] = p.indented(p.format.render(p, s.name, fields))
		}
		if p.layout.example != "" {
			files[path.Join(p.root, s.expand(p.layout.example, 1))] = fmt.Sprintf("{%q: \"a\"}\n", s.versions[0][0].name)
		}
	}
	for _, d := range p.documents {
		files[p.documentPath(d)] = renderAsyncAPI(d)
	}
	return files
}

func (p *project) indented(text string) string {
	margin := strings.Repeat(" ", p.indent)
	return margin + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n"+margin) + "\n"
}

// filesWithBreak returns the texts with a break in a published event or document, and the path of the broken file.
// The model does not change.
func (p *project) filesWithBreak() (files map[string]string, broken string) {
	type target struct {
		*schema
		path string
	}
	var targets []target
	for _, event := range p.events {
		targets = append(targets, target{schema: event, path: path.Join(p.root, p.file(event, len(event.versions)+1))})
	}
	for _, d := range p.documents {
		targets = append(targets, target{schema: d.schema, path: p.documentPath(d)})
	}
	chosen := pick(p.random, slices.DeleteFunc(targets, func(t target) bool { return !t.published }))
	return p.filesWithRetyped(chosen.schema, 0), chosen.path
}

// filesWithRetyped returns the texts with another type for one field. The model does not change.
func (p *project) filesWithRetyped(s *schema, index int) map[string]string {
	original := *s
	defer func() { *s = original }()
	s.retype(index)
	return p.files()
}

func last[T any](items []T) T { return items[len(items)-1] }

func pick[T any](random *rand.Rand, items []T) T { return items[random.IntN(len(items))] }

// shuffled returns a function that draws each item once before it repeats any.
// So a short year has every step, and removals never exhaust the events.
func shuffled[T any](random *rand.Rand, items []T) func() T {
	var order []int
	return func() T {
		if len(order) == 0 {
			order = random.Perm(len(items))
		}
		item := items[order[0]]
		order = order[1:]
		return item
	}
}
