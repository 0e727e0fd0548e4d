package link

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/naming"
)

// This file names functions, sites and call chains in messages.

// Limits of the calls that are shown for one effect.
const (
	maxChain = 64 // as related positions
	maxPath  = 5  // in a message
)

// Chain returns the call chain of the effect, with one position for each call in the repository.
func (e *Effect) Chain() []evctl.Related {
	var chain []evctl.Related
	for ; e != nil && len(chain) < maxChain; e = e.Next {
		if !e.Site.In.Dependency {
			chain = append(chain, evctl.Related{Position: e.Site.Pos, Message: e.describeCall(), Depth: len(chain) + 1})
		}
	}
	return chain
}

// describeCall describes the first call of the effect's chain.
func (e *Effect) describeCall() string {
	switch {
	case !e.isSink():
		return "calls " + e.callee().Display()
	case e.Table != "":
		return fmt.Sprintf("%s (%s %s)", e.Sink, e.Verb, e.Table)
	}
	return e.Sink
}

// Path returns the call chain of the effect in one line: repo.Create → (*orderRepo).Create → Tx.Exec.
func (e *Effect) Path() string {
	if e == nil {
		return ""
	}
	var names []string
	for _, f := range e.Through() {
		names = append(names, f.Display())
	}
	names = append(names, e.sink().Sink)
	if len(names) > maxPath { // keep the first two names and the last two
		names = slices.Concat(names[:2], []string{"…"}, names[len(names)-2:])
	}
	return strings.Join(names, " → ")
}

// Through returns the callees on the call chain of the effect, outermost first.
func (e *Effect) Through() []*Func {
	var callees []*Func
	for ; !e.isSink(); e = e.Next {
		callees = append(callees, e.callee())
	}
	return callees
}

// Object returns the table that the effect changes, or "state" if the table is unknown.
func (e *Effect) Object() string { return cmp.Or(e.Table, "state") }

// Display returns the name of the function with its package: orders.Repo.Create.
func (f *Func) Display() string {
	pkg, _, _ := strings.Cut(SinkName(naming.Declaration(f.Key)), ".")
	name := pkg + "." + f.Name
	if f.isClosure() {
		name += " (closure)"
	}
	return name
}

// Subject returns the name of the function in findings: example.com/shop/orders.Service.Place.
func (f *Func) Subject() string {
	key := naming.Declaration(f.Key) // such as (*example.com/shop/orders.Service).Place
	// The import path ends at the first dot after its last slash.
	nameStart := strings.LastIndexByte(key, '/') + 1
	dot := strings.IndexByte(key[nameStart:], '.')
	if dot < 0 {
		return key
	}
	importPath := strings.TrimLeft(key[:nameStart+dot], "(*")
	return importPath + "." + f.Name
}

// calleeName returns the short name of the function or interface method that the site calls.
func (s *Site) calleeName() string {
	if s.Iface != nil {
		return SinkName(s.Iface.Name + "." + methodName(s.Method))
	}
	return SinkName(s.Func)
}

// SinkName shortens the full name of a library's function: kgo.Client.Produce.
// If the import path ends in a major version, the element before it names the package: pgx/v5.Conn becomes pgx.Conn.
func SinkName(function string) string {
	name := function
	for _, punctuation := range []string{"(", ")", "*"} {
		name = strings.ReplaceAll(name, punctuation, "")
	}
	short := trimImportPath(name)
	pkg, member, hasMember := strings.Cut(short, ".")
	parent, hasParent := strings.CutSuffix(name, "/"+short)
	if hasMember && hasParent && parent != "" && isMajorVersion(pkg) {
		return trimImportPath(parent) + "." + member
	}
	return short
}

// isMajorVersion reports whether an element of an import path is a version such as v2.
func isMajorVersion(element string) bool {
	number, ok := strings.CutPrefix(element, "v")
	return ok && number != "" && strings.Trim(number, "0123456789") == ""
}
