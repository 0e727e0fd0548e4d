package renames

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/git"
)

// A Step holds the renames of one change.
type Step struct {
	forward, back           names
	forwardCalls, backCalls callNames
	origins                 map[string][]string // by folder: the folders that its code came from
}

func newStep(before, after fs.FS, edits []git.Change) *Step {
	s := &Step{forward: names{}, back: names{}, forwardCalls: callNames{}, backCalls: callNames{}, origins: map[string][]string{}}
	var old, now []declaration
	for _, e := range edits {
		from := cmp.Or(e.Old, e.Path)
		if isCode(e.Path) {
			old = append(old, declarationsIn(before, from)...)
			now = append(now, declarationsIn(after, e.Path)...)
		} else if path.Base(e.Path) == "go.mod" {
			s.add(importPath(before, path.Dir(from)), importPath(after, path.Dir(e.Path)))
		}
	}
	moves := git.MovesOf(edits)
	for from, to := range moves {
		if isCode(to) {
			s.addOrigin(from, to)
		}
	}
	gone, added := without(old, now), without(now, old)
	for _, p := range replacedReferences(before, after, edits, gone, added) {
		s.addInCalls(p.was.fullName(), p.is.fullName())
		s.addInCalls(p.was.shortName(), p.is.shortName())
	}
	for _, p := range pairs(gone, added, moves) {
		s.add(p.was.fullName(), p.is.fullName())
		s.add(p.was.subject(), p.is.subject())
		s.add(p.was.shortName(), p.is.shortName())
		s.addOrigin(p.was.file, p.is.file)
		if p.was.abstract && p.is.abstract {
			s.addInCalls(p.was.lastName(), p.is.lastName())
		}
	}
	return s
}

func (s *Step) add(was, is string) {
	if was != is && was != "" && is != "" {
		s.forward[was], s.back[is] = is, was
	}
}

func (s *Step) addInCalls(was, is string) { s.forwardCalls[was], s.backCalls[is] = is, was }

func (s *Step) addOrigin(from, to string) {
	s.origins[path.Dir(to)] = appendNew(s.origins[path.Dir(to)], path.Dir(from))
}

// WithOrigins returns the folders and those that their code came from, sorted.
func (s *Step) WithOrigins(folders []string) []string {
	all := slices.Clone(folders)
	for _, folder := range folders {
		all = append(all, s.origins[folder]...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Forward returns a finding from before the change under the names after it.
func (s *Step) Forward(f evctl.Finding) evctl.Finding {
	rename := func(form evctl.Finding) evctl.Finding { return s.forwardCalls.inCall(s.forward.inFinding(form)) }
	renamed := rename(f)
	for _, form := range append(codefacts.Spelled(f), f) {
		if form.ID() == f.Site {
			renamed.Site = rename(form).ID()
		}
	}
	return renamed
}

// callNames maps names that may have changed in the key of one call, and not in another: imported names,
// and the methods of interfaces. The key of a call through an interface starts with the method alone.
type callNames map[string]string

func (m callNames) inCall(f evctl.Finding) evctl.Finding {
	callee, rest, isCall := strings.Cut(f.Key, " ")
	if other, known := m[callee]; known && isCall {
		f.Key = other + " " + rest
	}
	f.Key = names(m).inText(f.Key)
	return f
}

// variants returns the forms of a publishing call whose key loses or gains one of the names.
// A key has a type of a dependency only if lint reads the type's package, and a move may change that.
func (m callNames) variants(f evctl.Finding) (forms []evctl.Finding) {
	if codefacts.OppositeRule(f.Rule) == "" {
		return nil
	}
	words := strings.Split(f.Key, " ")
	add := func(parts ...[]string) {
		f.Key = strings.Join(slices.Concat(parts...), " ")
		forms = append(forms, f)
	}
	gained := slices.Sorted(maps.Values(m))
	for i := 1; i < len(words); i++ { // the first word is the callee
		if m[words[i]] != "" {
			add(words[:i], words[i+1:])
		}
		for _, name := range gained {
			add(words[:i], []string{name}, words[i:])
		}
	}
	return forms
}

// OtherSites returns the sites that a call from before the change may have after it, besides that of Forward.
func (s *Step) OtherSites(f evctl.Finding) (sites []string) {
	for _, form := range codefacts.Spelled(f) {
		if form.ID() == f.Site {
			for _, variant := range s.forwardCalls.variants(s.forward.inFinding(form)) {
				sites = append(sites, variant.ID())
			}
		}
	}
	return sites
}

// names maps qualified names, and the paths of modules, to others.
type names map[string]string

// qualifiedName also matches the end of a method such as (*example.com/shop.Service).Ship.
var qualifiedName = regexp.MustCompile(`[\pL\w./~-]+(\)\.[\pL\w]+)?`)

func (n names) inFinding(f evctl.Finding) evctl.Finding {
	if finding.Family(f) == "lint" { // else the subject is a service
		f.Subject = n.inText(f.Subject)
	}
	f.Path, f.Key = n.inText(f.Path), n.inText(f.Key)
	return f
}

func (n names) inText(text string) string {
	if len(n) == 0 {
		return text
	}
	return qualifiedName.ReplaceAllStringFunc(text, func(spelled string) string {
		name := n.of(strings.Replace(spelled, ")", "", 1))
		if dot := strings.LastIndexByte(name, '.'); dot >= 0 && strings.Contains(spelled, ")") {
			return name[:dot] + ")" + name[dot:]
		}
		return name
	})
}

// of replaces the longest known start of a name. A plain word, such as a table, stays.
func (n names) of(name string) string {
	for end := len(name); end > 0 && strings.Contains(name, "."); end = strings.LastIndexAny(name[:end], "./") {
		if other, known := n[name[:end]]; known {
			return other + name[end:]
		}
	}
	return name
}

func appendNew(list []string, value string) []string {
	if slices.Contains(list, value) {
		return list
	}
	return append(slices.Clip(list), value)
}
