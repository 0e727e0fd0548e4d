package year

import (
	"path"
	"slices"
)

// A step is the content of one pull request. A step must be possible in every state of a project.
type step struct {
	name         string
	change       func(*project)
	accepted     bool // the author runs evctl accept
	affectsNames bool // the guards are also tested inside the pull request
}

var steps = []step{
	{name: "a new event", change: (*project).addEvent},
	{name: "an optional field", change: (*project).addField},
	{name: "a shared type", change: (*project).shareType},
	{name: "a moved folder", change: (*project).moveFolder, affectsNames: true},
	{name: "a reformatted move", change: (*project).moveAndReformat, affectsNames: true},
	{name: "a namesake", change: (*project).addNamesake, affectsNames: true},
	{name: "an accepted removal", change: (*project).removeEvent, accepted: true},
	{name: "an accepted change of a type", change: (*project).retypeField, accepted: true},
	{name: "a new AsyncAPI document", change: (*project).addDocument},
	{name: "an optional field in an AsyncAPI document", change: (*project).addDocumentField},
	{name: "a README", change: (*project).editReadme},
}

// A merge is a list of git commands that bring the branch "change" into main.
type merge struct {
	name     string
	commands []string
}

const advanceMain = "commit -n --allow-empty -m Meanwhile"

var merges = []merge{
	{name: "merge commit", commands: []string{advanceMain, "merge --no-ff -m Merge change"}},
	{name: "squash", commands: []string{advanceMain, "merge --squash change", "commit -n -m Squash"}},
	{name: "rebase", commands: []string{advanceMain, "cherry-pick main..change"}},
	{name: "fast-forward", commands: []string{"merge --ff-only change"}},
}

func (p *project) addEvent() {
	folder := pick(p.random, []string{p.pickEvent().folder, p.newName("team")})
	p.events = append(p.events, p.newSchema("event", folder))
}

// addNamesake adds another team's event. If the layout has folders, the event has the file name of the consumed event.
func (p *project) addNamesake() {
	event := p.newSchema("event", p.newName(pick(p.random, []string{"agency", "team"}))) // sorts before or after
	if p.layout.hasFolders() {
		event.fileName = p.consumed.fileName
	}
	p.events = append(p.events, event)
}

func (p *project) addField() {
	p.pickEvent().add(field{name: p.newName("field")})
}

func (p *project) addDocument() {
	d := document{schema: p.newSchema("message", ""), header: pick(p.random, asyncAPIHeaders), isInRoot: p.random.IntN(2) == 0}
	p.documents = append(p.documents, d)
}

func (p *project) addDocumentField() {
	if len(p.documents) == 0 {
		p.addDocument()
	}
	pick(p.random, p.documents).add(field{name: p.newName("field")})
}

// shareType uses a shared type in an event. The type is new, or gets a field if files are edited in place.
func (p *project) shareType() {
	if p.layout.hasVersions() || p.random.IntN(2) == 0 {
		p.types = append(p.types, p.newSchema("type", "common"))
	} else {
		last(p.types).add(field{name: p.newName("field")})
	}
	p.pickEvent().add(field{name: p.newName("field"), shared: last(p.types)})
}

// moveFolder moves one team's events, or all schemas.
func (p *project) moveFolder() {
	if p.random.IntN(2) == 0 || !p.layout.hasFolders() {
		p.moveRoot()
		return
	}
	from, to := p.pickEvent().folder, p.newName("team")
	for _, event := range p.events {
		if event.folder == from {
			event.folder = to
		}
	}
}

func (p *project) moveRoot() {
	p.root = path.Join(pick(p.random, []string{".", "api"}), p.newName("contracts"))
}

// moveAndReformat changes every line, so that git sees no rename.
func (p *project) moveAndReformat() {
	p.moveRoot()
	p.indent = (p.indent + 2) % 6
}

func (p *project) removeOldField() { p.consumed.remove(removedField) }

func (p *project) removeEvent() {
	i := slices.Index(p.events, p.pickUnconsumed())
	p.events = slices.Delete(p.events, i, i+1)
}

// retypeField leaves the first field to the planted break, so that no acceptance covers that break.
func (p *project) retypeField() { p.pickUnconsumed().retype(1) }

func (p *project) editReadme() { p.readme += p.newName("Note ") + "\n" }
