package lint

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/load"
)

// A Focus says which part of a result its caller reads. The costly proofs are made for that part alone,
// and give the same findings there. Findings elsewhere may be missing or wrong.
type Focus struct {
	// All asks for the findings of all packages. Otherwise they are those in Result.Affected, in Folders and Below,
	// and those whose call chains pass through the package of a file of Options.Changed.
	All     bool
	Folders []string // relative to the root
	// Below are like Folders, with all folders below them. Unless a package is there, Result.Facts holds only payloads.
	Below []string
}

// A demand is what a judgement has to cover.
type demand struct {
	Facts   bool // of a build without a package in Below, too
	All     bool
	Folders []string // whose functions are proved
	Below   []string // like Folders, with all folders below them
	Touched []string // folders; the functions on the paths through them are proved
}

func (o Options) demand(loaded load.Result) demand {
	changesModule := slices.ContainsFunc(o.Changed, func(file string) bool { return path.Ext(file) != ".go" })
	switch {
	case o.Focus == nil:
		return demand{Facts: true, All: true}
	case o.Focus.All || changesModule:
		return demand{All: true, Below: o.Focus.Below}
	}
	d := demand{Folders: union(o.affected(loaded, nil), o.Focus.Folders), Below: o.Focus.Below}
	for _, file := range o.Changed {
		d.Touched = union(d.Touched, []string{path.Dir(file)})
	}
	return d
}

// includes reports whether all functions of a folder are to be proved.
func (d demand) includes(folder string) bool {
	return d.All || slices.Contains(d.Folders, folder) || d.isBelow(folder)
}

func (d demand) isBelow(folder string) bool {
	return slices.ContainsFunc(d.Below, func(top string) bool { return top == "." || strings.HasPrefix(folder+"/", top+"/") })
}

// needsFacts reports whether the facts of a build with some folders are read.
func (d demand) needsFacts(folders []string) bool {
	return d.Facts || slices.ContainsFunc(folders, d.isBelow)
}

// covers reports whether a stored judgement holds all that is demanded.
func (j judgement) covers(d demand) bool {
	isNew := func(folder string) bool { return !slices.Contains(j.Demand.Touched, folder) }
	lacksProofs := len(j.Unproved) > 0 && (slices.ContainsFunc(j.Unproved, d.includes) || slices.ContainsFunc(d.Touched, isNew))
	return !lacksProofs && (j.Demand.needsFacts(j.Folders) || !d.needsFacts(j.Folders))
}

// limit restricts the proofs of a program to the judgement's demand, and records the folders of those that are left out.
func (j *judgement) limit(p *link.Program) {
	if j.Demand.All {
		return
	}
	onPath := onPathsThrough(p, j.Demand.Touched)
	p.Asked = func(f *link.Func) bool {
		folder := path.Dir(f.Pos.File)
		asked := j.Demand.includes(folder) || onPath[declarationOf(f)]
		if !asked && !slices.Contains(j.Unproved, folder) {
			j.Unproved = append(j.Unproved, folder)
		}
		return asked
	}
}

// onPathsThrough returns the declarations that may reach an effect through a function in one of the folders,
// and those that get their database handle from such a function.
func onPathsThrough(p *link.Program, folders []string) map[string]bool {
	seen, onPath := map[*link.Func]bool{}, map[string]bool{}
	var visit func(*link.Func)
	visit = func(f *link.Func) {
		if !seen[f] {
			seen[f], onPath[declarationOf(f)] = true, true
			for _, call := range f.Callers {
				visit(call.In)
			}
		}
	}
	inside := map[*link.Func]bool{}
	for _, f := range p.Funcs {
		inside[f] = slices.Contains(folders, path.Dir(f.Pos.File))
	}
	passesInside := func(e *link.Effect) bool {
		for e != nil && !inside[e.Site.In] {
			e = e.Next
		}
		return e != nil
	}
	for _, f := range p.Funcs {
		if slices.ContainsFunc(f.Effects, passesInside) {
			visit(f)
		}
		if !inside[f] {
			continue
		}
		for _, e := range f.Effects {
			for _, callee := range handleTakers(e) {
				onPath[declarationOf(callee)] = true
			}
		}
	}
	return onPath
}

// handleTakers returns the first callee on the way to an effect, and those that its handle is passed on to.
func handleTakers(e *link.Effect) (callees []*link.Func) {
	for e = e.Next; e != nil; e = e.Next {
		callees = append(callees, e.Site.In)
		if e.Tx.Kind != effects.Param && e.Tx.Kind != effects.Context {
			break
		}
	}
	return callees
}

// declarationOf returns the key of a function or, for a closure, of the declaration around it.
func declarationOf(f *link.Func) string {
	key, _, _ := strings.Cut(f.Key, "$")
	return key
}
