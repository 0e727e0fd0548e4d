package link

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A listUse is what a command of Redis or Valkey does with its key.
type listUse int

const (
	noUse listUse = iota
	pushes
	pops
	reads
	trims
	drains // reads and trims without a push, as a consumer of batches does
	sends  // to a stream or a channel
)

func useOf(command string) listUse {
	switch strings.ToUpper(command) {
	case "LPUSH", "RPUSH", "LPUSHX", "RPUSHX":
		return pushes
	case "LPOP", "RPOP", "BLPOP", "BRPOP", "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH":
		return pops
	case "LRANGE", "LINDEX":
		return reads
	case "LTRIM", "LREM":
		return trims
	case "XADD", "PUBLISH", "SPUBLISH":
		return sends
	}
	return noUse
}

// command returns the use that a site makes of a key. The catalogue names the
// command, or the argument that does; the key then follows that argument.
func (s *Site) command() (listUse, effects.Value) {
	if name, ok := s.Roles[catalog.Command]; ok {
		i := slices.IndexFunc(s.Args, func(v effects.Value) bool { return v.Kind == effects.Const && v.Text == name.Text })
		if i < 0 || i+1 == len(s.Args) {
			return noUse, effects.Value{}
		}
		return useOf(name.Text), s.Args[i+1]
	}
	return useOf(s.Notes[string(catalog.Command)]), s.Roles[catalog.Key]
}

// indexLists collects the keys of the program's lists by their use.
func (p *Program) indexLists() {
	p.lists = map[listUse][]string{}
	for _, f := range p.Funcs {
		var own [sends + 1][]string
		note := func(s *Site) {
			if use, key := s.command(); use != noUse && !f.Library {
				own[use] = append(own[use], p.listKeys(key, f, 0)...)
			}
		}
		for _, s := range f.Sites {
			note(s)
			for _, t := range s.Targets {
				if t.Library && len(s.Site.Effects) == 0 {
					note(s.asCallOf(t))
				}
			}
		}
		for _, key := range own[trims] {
			if slices.Contains(own[reads], key) && !slices.Contains(own[pushes], key) {
				own[drains] = append(own[drains], key)
			}
		}
		for use, keys := range own {
			if len(keys) > 0 {
				p.lists[listUse(use)] = append(p.lists[listUse(use)], keys...)
			}
		}
	}
}

// listKeys returns the texts that a key may have. What follows a hole identifies a
// value whose text is not known.
func (p *Program) listKeys(v effects.Value, in *Func, depth int) (keys []string) {
	if outer := p.enclosing(v.Of, in); v.Of != "" && outer != nil {
		in = outer
	}
	switch {
	case v.Kind == effects.Const:
		return []string{v.Text}
	case v.Kind == effects.Field || v.Kind == effects.Global:
		return []string{sqltext.Hole + v.Text}
	case depth == maxLookups:
	case v.Kind == effects.Param:
		for _, s := range p.origins.callers[in] {
			if v.Index < len(s.Args) {
				keys = append(keys, p.listKeys(s.Args[v.Index], s.In, depth+1)...)
			}
		}
	case v.Kind == effects.Result && v.Index < len(in.Sites):
		for _, t := range in.Sites[v.Index].Targets {
			keys = append(keys, sqltext.Hole+t.Key)
		}
	}
	if len(keys) == 0 {
		return []string{fmt.Sprint(sqltext.Hole, in.Key, v.Kind, v.Index, v.Text)}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// mayEqual reports whether two keys agree up to the first hole.
func mayEqual(a, b string) bool {
	x, _, xOpen := strings.Cut(a, sqltext.Hole)
	y, _, yOpen := strings.Cut(b, sqltext.Hole)
	return a == b || xOpen && strings.HasPrefix(y, x) || yOpen && strings.HasPrefix(x, y)
}

// pushOnto returns the effect of a push. A list is a queue if the program pops it, or
// leaves it to other programs, and a cache if the program reads and trims it. A list that
// is only read may be a queue that another program pops.
func (p *Program) pushOnto(key string) catalog.Effect {
	surely := func(use listUse) bool { return slices.Contains(p.lists[use], key) }
	perhaps := func(use listUse) bool { // a key that another push has is that other list
		return surely(use) || slices.ContainsFunc(p.lists[use], func(other string) bool {
			return mayEqual(key, other) && !slices.Contains(p.lists[pushes], other)
		})
	}
	switch {
	case surely(pops) || !perhaps(reads) && !perhaps(trims):
		return catalog.Publish
	case perhaps(reads) && perhaps(trims) && (surely(reads) || surely(trims)) && !perhaps(pops) && !perhaps(drains):
		return catalog.CacheWrite
	}
	return mayPublish
}

// classifyCommand turns the write of a cache into a publish if it sends or queues a message.
func (p *Program) classifyCommand(s *Site, e *Effect) {
	if name, ok := s.Roles[catalog.Command]; ok && (name.Kind != effects.Const || strings.Contains(name.Text, sqltext.Hole)) {
		if slices.ContainsFunc(p.listKeys(name, s.In, 0), func(command string) bool {
			return strings.Contains(command, sqltext.Hole) || useOf(command) == sends || useOf(command) == pushes
		}) {
			e.Kind, e.Func = mayPublish, "the command may send a message"
		}
		return
	}
	switch use, key := s.command(); use {
	case sends:
		e.Kind = catalog.Publish
	case pushes:
		keys := p.listKeys(key, s.In, 0)
		e.Kind, e.Confidence = p.pushOnto(keys[0]), Medium
		if e.Kind == mayPublish || slices.ContainsFunc(keys, func(key string) bool { return p.pushOnto(key) != e.Kind }) {
			e.Kind, e.Func = mayPublish, "the list may be a queue or a cache"
		}
	}
}
