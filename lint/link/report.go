package link

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/effects"
)

// Subject names the function in findings: orders.Service.Place, with the whole
// import path in front.
func (f *Func) Subject() string {
	key := outermost(f.Key)
	slash := strings.LastIndexByte(key, '/')
	dot := strings.IndexByte(key[slash+1:], '.')
	if dot < 0 {
		return key
	}
	return strings.TrimLeft(key[:slash+1+dot], "(*") + "." + f.Name
}

// Object says what an effect changes: the table, or just state.
func (e *Effect) Object() string {
	if e.Table != "" {
		return e.Table
	}
	return "state"
}

// About completes a finding about effects that meet in a function: its subject,
// what tells it apart, and the way to each effect as related places.
func (f *Func) About(finding evctl.Finding, about ...*Effect) evctl.Finding {
	finding.Subject = f.Subject()
	var keys []string
	for _, e := range about {
		if e == nil {
			continue
		}
		keys = append(keys, e.name())
		finding.Related = append(finding.Related, e.Chain()...)
	}
	finding.Key = strings.Join(keys, "|")
	return finding
}

// About completes a finding about the meet: the way to the write and to the publish,
// and its fingerprints. The only meet of a function has the fingerprint of the function.
func (m Meet) About(finding evctl.Finding) evctl.Finding {
	finding = m.Func.About(finding, m.Write, m.Publish)
	finding.Path = m.Publish.Sink
	if m.route.File != "" {
		finding.Related = append(finding.Related, evctl.Related{Position: m.route, Message: "the route"})
	}
	if m.middleware != nil {
		finding.Key = "behind " + m.middleware.Subject()
		return finding
	}
	own := finding
	own.Key = m.call
	finding.Site = own.ID()
	finding.FormerIDs = append(finding.FormerIDs, codefacts.Spell(own))
	if m.group.size > 1 {
		finding.Key = own.Key
	}
	m.group.addFormer(&finding, finding.Subject)
	if m.first != nil {
		finding.FormerSubjects = []string{m.first.Subject()}
		m.first.group.addFormer(&finding, m.first.Subject())
	}
	return finding
}

// addFormer gives a finding the fingerprints and paths that the group's function had.
func (g *group) addFormer(finding *evctl.Finding, subject string) {
	for _, former := range g.former {
		former.Rule, former.Subject = finding.Rule, subject
		finding.FormerIDs = append(finding.FormerIDs, former.ID(), codefacts.Spell(former))
		if !slices.Contains(finding.FormerPaths, former.Path) {
			finding.FormerPaths = append(finding.FormerPaths, former.Path)
		}
	}
}

// A group is the meets of a function and its closures that one rule reports. Releases
// up to 0.2 made one finding of a group, and named it by one write and one publish.
type group struct {
	size   int
	calls  map[string]int
	former []evctl.Finding // each path and key that this finding may have had
}

// identify gives each meet its group and the name of its call.
func identify(meets []Meet) {
	slices.SortStableFunc(meets, func(a, b Meet) int { return a.Publish.Site.Pos.Compare(b.Publish.Site.Pos) })
	groups, seen := map[string]*group{}, map[string]bool{}
	for i, m := range meets {
		id := fmt.Sprint(outermost(m.Key), m.InTx)
		g := cmp.Or(groups[id], &group{calls: map[string]int{}})
		call := m.Publish.Site.label()
		groups[id], meets[i].group, meets[i].call = g, g, fmt.Sprint(call, " ", g.calls[call])
		g.size++
		g.calls[call]++
		for _, publish := range append([]*Effect{m.Publish}, m.Others...) {
			keys := []string{publish.name()}
			for _, write := range publish.Site.In.writes() {
				keys = append(keys, write.name()+"|"+publish.name())
			}
			for _, key := range keys {
				if !seen[id+key] {
					seen[id+key] = true
					g.former = append(g.former, evctl.Finding{Path: publish.Sink, Key: key})
				}
			}
		}
	}
}

// name is what an effect adds to the key of a finding.
func (e *Effect) name() string {
	if e.inferred {
		return e.Sink + " "
	}
	return e.Sink + " " + e.Table
}

// label names a call by what survives an edit elsewhere: the callee, and the constants and
// the repository's types among its arguments, such as the topic or the event.
func (s *Site) label() string {
	callee, _, _ := strings.Cut(cmp.Or(s.Func, methodName(s.Method)), "$") // a closure's number changes
	parts := []string{callee}
	for _, arg := range s.Args {
		if arg.Kind == effects.Const {
			parts = append(parts, arg.Text)
		} else if arg.Type != "" && !strings.HasPrefix(arg.Type, open) {
			parts = append(parts, lastName(arg.Type))
		}
	}
	return strings.Join(parts, " ")
}
