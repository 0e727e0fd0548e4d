package link

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// A listUse is what a command of Redis or Valkey does with its key.
type listUse int

const (
	noUse listUse = iota
	pushes
	pops
	reads
	trims
	drains  // reads and trims without a push, as a consumer of batches does
	caps    // pushes and trims in one function
	removes // a value of a list, which also trims it
	movesTo // the destination of a move
	adds    // to a sorted set
	scans   // a sorted set
	deletes // from a sorted set
	takes   // pops a sorted set, or scans it and deletes in one function
	evals   // runs a script
	sends   // to a stream or a channel
)

func useOf(command string) listUse {
	switch strings.ToUpper(command) {
	case "LPUSH", "RPUSH", "LPUSHX", "RPUSHX":
		return pushes
	case "LPOP", "RPOP", "BLPOP", "BRPOP", "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH":
		return pops
	case "LRANGE", "LINDEX":
		return reads
	case "LTRIM":
		return trims
	case "LREM":
		return removes
	case "ZADD":
		return adds
	case "ZRANGE", "ZRANGEBYSCORE":
		return scans
	case "ZREM":
		return deletes
	case "ZPOPMIN", "ZPOPMAX", "BZPOPMIN", "BZPOPMAX":
		return takes
	case "EVAL", "EVALSHA":
		return evals
	case "XADD", "PUBLISH", "SPUBLISH":
		return sends
	}
	return noUse
}

// command returns the name of the command at a site, and its arguments from the key on. The
// catalogue names the command, or the argument that does; the key then follows that argument.
func (s *Site) command() (string, []effects.Value) {
	from := func(first effects.Value) []effects.Value {
		if i := slices.IndexFunc(s.Args, func(v effects.Value) bool {
			return v.Kind == first.Kind && v.Text == first.Text && v.Index == first.Index
		}); i >= 0 {
			return s.Args[i:]
		}
		return []effects.Value{first}
	}
	if name, ok := s.Roles[catalog.Command]; ok {
		args, name := from(name)[1:], strings.ToUpper(name.Text)
		if len(args) > 1 && popsSeveral(name) {
			args = args[:len(args)-1] // the timeout
		}
		return name, args
	}
	name := s.Notes[string(catalog.Command)]
	switch useOf(name) {
	case noUse:
		return "", nil
	case evals:
		return name, []effects.Value{s.Roles[catalog.Value]}
	}
	return name, from(s.Roles[catalog.Key])
}

func popsSeveral(command string) bool {
	return command == "BLPOP" || command == "BRPOP" || strings.HasPrefix(command, "BZPOP")
}

// A keyUse is one key of a command, or its script.
type keyUse struct {
	use listUse
	key effects.Value
}

// uses returns what a site does with each of its keys.
func (s *Site) uses() (out []keyUse) {
	name, args := s.command()
	for i, arg := range args {
		switch {
		case useOf(name) == noUse:
		case i == 0 || popsSeveral(name):
			out = append(out, keyUse{useOf(name), arg})
		case i == 1 && (strings.HasSuffix(name, "LMOVE") || strings.HasSuffix(name, "POPLPUSH")):
			out = append(out, keyUse{movesTo, arg})
		}
	}
	return out
}

// indexLists collects the keys of the program's lists by their use.
func (p *Program) indexLists() {
	p.lists = map[listUse][]string{}
	for _, f := range p.Funcs {
		var own [sends + 1][]string
		note := func(s *Site) {
			for _, u := range s.uses() {
				if !f.Library && u.use != evals {
					own[u.use] = append(own[u.use], p.listKeys(u.key, f, 0)...)
				}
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
		own[trims] = append(own[trims], own[removes]...)
		for _, key := range own[trims] {
			if slices.Contains(own[pushes], key) {
				own[caps] = append(own[caps], key)
			} else if slices.Contains(own[reads], key) {
				own[drains] = append(own[drains], key)
			}
		}
		for _, key := range own[deletes] {
			if slices.Contains(own[scans], key) && !slices.Contains(own[adds], key) {
				own[takes] = append(own[takes], key)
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
// leaves it to other programs, and a cache if the program reads it, and trims it where it pushes.
// A list that is only read may be a queue that another program pops.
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
	case perhaps(reads) && perhaps(caps) && (surely(reads) || surely(caps)) && !perhaps(pops) && !perhaps(drains):
		return catalog.CacheWrite
	}
	return mayPublish
}

// classifyCommand turns the write of a cache into a publish if it sends or queues a message.
func (p *Program) classifyCommand(s *Site, e *Effect) {
	if name, ok := s.Roles[catalog.Command]; ok && (name.Kind != effects.Const || strings.Contains(name.Text, sqltext.Hole)) {
		if slices.ContainsFunc(p.listKeys(name, s.In, 0), func(command string) bool {
			return strings.Contains(command, sqltext.Hole) || slices.Contains([]listUse{sends, pushes, evals}, useOf(command))
		}) {
			e.Kind, e.Func = mayPublish, "the command may send a message"
		}
		return
	}
	for _, u := range s.uses() {
		keys := p.listKeys(u.key, s.In, 0)
		has := func(use listUse) bool {
			return slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(p.lists[use], key) })
		}
		switch {
		case u.use == sends:
			e.Kind = catalog.Publish
		case u.use == pushes:
			e.Kind, e.Confidence = p.pushOnto(keys[0]), Medium
			if e.Kind == mayPublish || slices.ContainsFunc(keys, func(key string) bool { return p.pushOnto(key) != e.Kind }) {
				e.Kind, e.Func = mayPublish, "the list may be a queue or a cache"
			}
		case u.use == movesTo && has(pops) && !has(removes): // a consumer removes from its list of work in progress
			e.Kind, e.Func = mayPublish, "it moves a value onto a list that the module pops"
		case u.use == adds && has(takes):
			e.Kind, e.Func = mayPublish, "the module takes members from the sorted set, which may be a queue"
		case u.use == evals && !every(p.texts(u.key, s.In, valueflow.IsScript, 0), p.onlyCaches):
			e.Kind, e.Func = mayPublish, "the script may send or queue a message"
		}
	}
}

// onlyCaches reports whether a script names no command that sends or queues a message.
func (p *Program) onlyCaches(script string) bool {
	return !slices.ContainsFunc(strings.FieldsFunc(script, func(r rune) bool { return r == '"' || r == '\'' }), func(word string) bool {
		use := useOf(word)
		return use == sends || use == pushes || use == adds && len(p.lists[takes]) > 0
	})
}
