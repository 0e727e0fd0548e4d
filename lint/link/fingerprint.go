package link

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/naming"
)

// This file gives findings their identity: a subject, a key, and the fingerprints of earlier releases.
// A Meet is an unsafe pair of a write and a publish.
// The subject names the function, and the key tells its findings apart. Both go into the fingerprint.
// The former fingerprints let a finding match the records that an earlier release made of it.

// About completes a finding about some effects of the function. It sets the subject
// and the key, and adds the call chain of each effect. Nil effects are skipped.
func (f *Func) About(finding evctl.Finding, about ...*Effect) evctl.Finding {
	finding.Subject = f.Subject()
	var keys []string
	for _, e := range about {
		if e == nil {
			continue
		}
		keys = append(keys, e.findingKey())
		finding.Related = append(finding.Related, e.Chain()...)
	}
	finding.Key = strings.Join(keys, keySeparator)
	return finding
}

// keySeparator stands between the effects in the key of a finding.
const keySeparator = "|"

// findingKey returns the effect's part of a finding's key.
func (e *Effect) findingKey() string {
	if e.tableInferred { // fingerprints omit a table that only a caller's argument names
		return e.Sink + " "
	}
	return e.Sink + " " + e.Table
}

// About completes a finding about the meet with the call chains of the write and the publish,
// and with its fingerprints. The only meet of a function has the fingerprint of the function.
func (m Meet) About(finding evctl.Finding) evctl.Finding {
	finding = m.Func.About(finding, m.Write, m.Publish)
	finding.Path = m.Publish.Sink
	if hasRoute := m.route.File != ""; hasRoute {
		finding.Related = append(finding.Related, evctl.Related{Position: m.route, Message: "the route"})
	}
	if m.middleware != nil { // Program.Wrap adds such a meet after identify, so the meet has no group or call id
		finding.Key = "behind " + m.middleware.Subject()
		return finding
	}
	// Finding.Site is the fingerprint of the publishing call alone. It also counts as a former fingerprint,
	// so that the records of the finding still match when the function's other meets are gone.
	byCall := finding
	byCall.Key = m.call.Key
	finding.Site = byCall.ID()
	finding.FormerIDs = append(finding.FormerIDs, codefacts.Spell(byCall))
	if m.group.size > 1 { // only the call tells the meets of one function apart
		finding.Key = m.call.Key
	}
	finding.FormerIDs = append(finding.FormerIDs, m.call.FormerIDs...)
	finding.FormerRule = m.call.FormerRule
	m.group.addFormerIDs(&finding, finding.Subject)
	if h := m.helper; h != nil { // earlier releases reported the pair in the helper
		at := h.Publish.Site.Pos
		finding.Related = append(finding.Related, evctl.Related{Position: at, Message: h.Display() + " runs the closure"})
		finding.Former = &evctl.Finding{Rule: finding.Rule, Path: finding.Path, Key: finding.Key, Position: at}
		finding.FormerIDs = append(finding.FormerIDs, h.call.ID(), codefacts.Spell(h.call))
		finding.FormerSubjects = []string{h.Subject()}
		h.group.addFormerIDs(&finding, h.Subject())
	}
	if m.original != nil { // earlier releases reported the pair in a callee
		finding.FormerSubjects = []string{m.original.Subject()}
		m.original.group.addFormerIDs(&finding, m.original.Subject())
	}
	return finding
}

// A meetGroup holds the meets of a function and its closures that one rule reports. Releases up to 0.2
// made one finding of a group, and identified it by any one write and publish of the group.
type meetGroup struct {
	size       int             // the number of meets
	labels     map[string]int  // the number of calls with each label
	former     []evctl.Finding // each path and key that the group's finding may have had
	formerKeys map[string]bool // the keys in former
}

// meetGroups holds the groups of a program.
type meetGroups map[meetGroupID]*meetGroup

type meetGroupID struct{ declaration, rule string }

// identify sorts meets by position, and gives each meet its group and the identity of its call.
func (groups meetGroups) identify(meets []Meet) {
	slices.SortStableFunc(meets, func(a, b Meet) int { return a.Publish.Site.Pos.Compare(b.Publish.Site.Pos) })
	for i := range meets {
		m := &meets[i]
		m.call = evctl.Finding{Rule: codefacts.DualWriteRule, Subject: m.Subject(), Path: m.Publish.Sink}
		if m.InTx {
			m.call.Rule = codefacts.PublishInTxRule
		}
		id := meetGroupID{declaration: naming.Declaration(m.Func.Key), rule: m.call.Rule}
		if groups[id] == nil {
			groups[id] = &meetGroup{labels: map[string]int{}, formerKeys: map[string]bool{}}
		}
		groups[id].add(m)
	}
}

// addMoves lets the identified meets keep their records after a move across the commit.
func addMoves(meets []Meet) {
	calls := make([]codefacts.PublishingCall, len(meets))
	for i, m := range meets {
		calls[i] = codefacts.PublishingCall{Finding: &meets[i].call, Subjects: []string{m.Subject()}}
		for e := m.Publish; e != nil; e = e.Next {
			calls[i].Labels = append(calls[i].Labels, e.Site.label(e.Site.Args))
		}
		calls[i].Labels = append(calls[i].Labels, m.labelsWithTx()...)
	}
	codefacts.AddMoves(calls)
}

// labelsWithTx returns the labels that the publishing call has with the write's transaction in place of one argument.
// A move behind the commit turns notify(tx, order) into notify(pool, order).
func (m Meet) labelsWithTx() (labels []string) {
	if m.Write == nil || m.InTx {
		return nil
	}
	operands := append([]effects.Value{m.Write.Site.Recv}, m.Write.Site.Args...)
	tx := slices.IndexFunc(operands, func(v effects.Value) bool { return v.Tx })
	call := m.Publish.Site
	for i, arg := range call.Args {
		if tx >= 0 && arg.Kind != effects.Const && arg.Type != operands[tx].Type {
			args := slices.Clone(call.Args)
			args[i] = operands[tx]
			labels = append(labels, call.label(args))
		}
	}
	return labels
}

// add puts a meet into the group. The key of its call is the call's label, and a counter among equal labels.
func (g *meetGroup) add(m *Meet) {
	label := m.Publish.Site.label(m.Publish.Site.Args)
	m.group = g
	m.call.Key = fmt.Sprintf("%s %d", label, g.labels[label])
	g.labels[label]++
	g.size++
	for _, publish := range append([]*Effect{m.Publish}, m.Others...) {
		writer := publish.Site.In
		if m.helper != nil && m.Write != nil { // the closure only publishes
			writer = m.Write.Site.In
		}
		g.addFormerKeys(publish, writer)
	}
}

// addFormerKeys records the keys that a finding about a publish had: alone, and with each write of a function.
func (g *meetGroup) addFormerKeys(publish *Effect, writer *Func) {
	keys := []string{publish.findingKey()}
	for _, write := range writer.writes() {
		keys = append(keys, write.findingKey()+keySeparator+publish.findingKey())
	}
	for _, key := range keys {
		if !g.formerKeys[key] {
			g.formerKeys[key] = true
			g.former = append(g.former, evctl.Finding{Path: publish.Sink, Key: key})
		}
	}
}

// addFormerIDs gives a finding the fingerprints and paths that the group's finding had under a subject.
// Each fingerprint is added hashed and spelled out; see [codefacts.Spell].
func (g *meetGroup) addFormerIDs(finding *evctl.Finding, subject string) {
	for _, former := range g.former {
		former.Rule, former.Subject = finding.Rule, subject
		finding.FormerIDs = append(finding.FormerIDs, former.ID(), codefacts.Spell(former))
		if finding.FormerRule != "" {
			former.Rule = finding.FormerRule
			finding.FormerIDs = append(finding.FormerIDs, former.ID(), codefacts.Spell(former))
		}
		if !slices.Contains(finding.FormerPaths, former.Path) {
			finding.FormerPaths = append(finding.FormerPaths, former.Path)
		}
	}
}

// label names a call by the parts that survive an edit elsewhere: the callee, and the constants and
// the repository's types among its arguments, such as the topic or the event.
func (s *Site) label(args []effects.Value) string {
	callee := cmp.Or(s.Func, methodName(s.Method))
	parts := []string{naming.Declaration(callee)} // the number of a closure changes with edits
	for _, arg := range args {
		if arg.Kind == effects.Const {
			parts = append(parts, arg.Text)
		} else if arg.Type != "" && !startsWithTypeParam(arg.Type) {
			parts = append(parts, trimImportPath(arg.Type))
		}
	}
	return strings.Join(parts, " ")
}
