package link

import (
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A Program is all packages of a repository, joined.
type Program struct {
	Funcs []*Func // sorted by key, then type arguments; a generic function once for each list of them
	// Dependencies are the functions of dependencies that Funcs reach. Nothing is reported in them.
	Dependencies []*Func
	// Publishes and Writes count the sites whose name says so and that lead
	// nowhere: nobody knows what they do.
	UnresolvedPublishes, UnresolvedWrites int
	Skipped                               []string // keys of the functions that a limit cut short, sorted
	// Missing are the libraries that the catalogue knows and that could not be
	// found, with the place of the first import.
	Missing map[string]evctl.Position
	// Directives are those of all packages, as they stand in the code.
	Directives []*Directive
	// Answers are what linking and the rules have found safe or left undecided, in no order.
	Answers []Answer
	// Asked accepts the functions whose transactions must be proved, which is the costliest step. Nil accepts all.
	Asked func(*Func) bool

	shared        map[reflect.Type]any // see Shared
	declared      map[string]*effects.Func
	types         map[string]*effects.Type
	interfaces    map[string]*effects.Interface
	into          map[string][]effects.Flow // by what it is put into
	byMethod      map[string][]*effects.Type
	nodes         map[string]*Func
	work          []*Func
	resolved      map[string][]implementer
	answers       map[string][]implementation // by interface and method
	decorators    map[string][]string         // by interface and method: the types that hand the call on
	outboxes      map[string]bool             // tables that a relay empties
	ownInterfaces map[string]bool             // those that the repository declares
	inPublisher   map[string]string           // the package of each function, if that package publishes
	lists         map[listUse][]string        // the keys of Redis lists
	slots         slots
	meets         []Meet
	verdicts      []verdict       // of the publishes that are no meets
	drained       map[string]bool // tables that a relay takes rows from
	origins       *origins
	sealed        bool // all nodes are known
}

// A Func is one function of the program.
type Func struct {
	*effects.Func
	Args    []string // type arguments
	Sites   []*Site
	Effects []*Effect // what a call of it leads to
	Callers []*Site
	// InTx means that it may run inside of a transaction that a caller holds.
	InTx bool
	// HeldTx means that it never runs outside of one.
	HeldTx bool
	// TxRoot means that a transaction begins with it: it is the function that
	// somebody runs in one.
	TxRoot   bool
	Consumer bool // a library calls it with each message
	Retried  bool // somebody runs it again until it succeeds

	order       int
	beforeError Set  // the sites that may have succeeded when it returns an error
	givenTx     bool // pavedroad calls it in a transaction that it commits afterwards
}

// A Site is one call of a function of the program.
type Site struct {
	*effects.Site
	In      *Func
	Index   int
	Targets []Target
	Effects []*Effect
	// Before holds the indexes of the sites that may have run before, without
	// having failed.
	Before Set
	// Turn holds those of Before that ran in the same turn of each loop around
	// both.
	Turn Set
	// Arms are the error paths that the site stands on, outermost first.
	Arms []int
	// InTx means that a transaction is open here that the function itself
	// began, or will commit.
	InTx bool

	failed     Set                // the sites whose failure leads to its Arms
	unproved   Set                // the sites whose failure or success, it is not known which, leads to it
	contrary   Set                // the earlier sites under a contrary condition, which may have changed since
	candidates []Target           // the targets before narrowing
	given      map[*Func]presence // the methods that the receiver is given; nil if unknown
	indirect   indirect
	endings    *[2]failure // of the function after the site, and after its failure; nil until needed
}

// A Target is a function that a site may call.
type Target struct {
	*Func
	Concrete bool // nothing else can be called
	Arg      int  // it is this argument, which the callee runs; -1 for the callee
	Tx       bool // the callee runs it in a transaction
	Retry    bool // and until it succeeds
	Apart    bool // the callee runs it in a goroutine that fetches messages

	worker lifetime // of the loops in which the callee runs it
	listed bool     // it is an element of a list, which the callee may run in part
}

// Join links packages. A second time, if it finds tables that a relay empties:
// whoever inserts into them writes an outbox.
func Join(packages []*effects.Package) *Program {
	p := join(packages, map[string]bool{})
	if tables := p.relayed(); len(tables) > 0 {
		return join(packages, tables)
	}
	return p
}

func join(packages []*effects.Package, outboxes map[string]bool) *Program {
	p := &Program{
		declared: map[string]*effects.Func{}, types: map[string]*effects.Type{}, interfaces: map[string]*effects.Interface{},
		into: map[string][]effects.Flow{}, byMethod: map[string][]*effects.Type{}, nodes: map[string]*Func{},
		resolved: map[string][]implementer{}, answers: map[string][]implementation{}, decorators: map[string][]string{}, outboxes: outboxes,
		drained: map[string]bool{}, ownInterfaces: map[string]bool{}, inPublisher: map[string]string{},
	}
	for _, pkg := range packages {
		p.add(pkg)
	}
	p.addMethods()
	p.findDecorators()
	p.indexSlots()
	p.roots()
	p.narrow()
	p.indexLists()
	p.markHandlers()
	groups := p.order()
	p.sealed = true
	p.flowEffects(groups)
	p.contexts()
	p.separateDependencies()
	p.countUnresolved()
	p.settleMeets()
	p.wrapHandlers()
	p.wrapConsumers()
	slices.Sort(p.Skipped)
	p.Skipped = slices.Compact(p.Skipped)
	return p
}

func (p *Program) add(pkg *effects.Package) {
	for _, f := range pkg.Funcs {
		if p.declared[f.Key] == nil || p.declared[f.Key].Library {
			p.declared[f.Key] = f
		}
	}
	p.notePublisher(pkg)
	for _, table := range pkg.Outboxes {
		p.outboxes[table] = true
	}
	for _, t := range pkg.Types {
		p.types[t.Name] = t
	}
	for _, i := range pkg.Interfaces {
		if i.Name[:max(strings.LastIndexByte(i.Name, '.'), 0)] == pkg.Path && !pkg.Dependency {
			p.ownInterfaces[i.Name] = true
		}
		if p.interfaces[i.Name] == nil || len(i.Directives) > 0 {
			p.interfaces[i.Name] = i
		}
	}
	for _, f := range pkg.Flows {
		p.into[f.Into.Name] = append(p.into[f.Into.Name], f)
	}
	p.Skipped = append(p.Skipped, pkg.Skipped...)
	for _, d := range pkg.Directives {
		p.Directives = append(p.Directives, &Directive{Directive: d})
	}
}

func (p *Program) addMethods() {
	for _, name := range sortedKeys(p.types) {
		t := p.types[name]
		for _, m := range t.Methods {
			n := methodName(m.Sig)
			p.byMethod[n] = append(p.byMethod[n], t)
		}
	}
}

// roots makes a node of each function that the repository has or reaches, and of each list of type arguments that
// some call gives a generic one.
func (p *Program) roots() {
	keys := sortedKeys(p.declared)
	for _, key := range keys {
		if f := p.declared[key]; f.Generic == 0 && !f.Library && !f.Dependency {
			p.node(key, nil)
		}
	}
	p.drain()
	seen := map[string]bool{}
	for _, n := range p.nodes {
		seen[n.Key] = true
	}
	for _, key := range keys { // generic functions that nobody calls
		if !seen[key] && !p.declared[key].Library && !p.declared[key].Dependency {
			p.node(key, nil)
		}
	}
	p.drain()
	for _, id := range sortedKeys(p.nodes) {
		p.Funcs = append(p.Funcs, p.nodes[id])
	}
}

// maxNodes bounds how often generic functions are looked at with other
// arguments. Beyond it, they are looked at without any and count as skipped.
const maxNodes = 400_000

// node returns the function with the type arguments, or nil.
func (p *Program) node(key string, args []string) *Func {
	f := p.declared[key]
	if f == nil {
		return nil
	}
	if f.Generic == 0 {
		args = nil
	}
	args = args[:min(len(args), f.Generic)]
	id := key
	if len(args) > 0 {
		id += "[" + strings.Join(args, ",") + "]"
	}
	if n, ok := p.nodes[id]; ok {
		return n
	}
	if p.sealed {
		return nil
	}
	if len(args) > 0 && (len(p.nodes) >= maxNodes || len(id) > 2_000) {
		p.Skipped = append(p.Skipped, key)
		return p.node(key, nil)
	}
	n := &Func{Func: f, Args: args}
	p.nodes[id] = n
	p.work = append(p.work, n)
	return n
}

func (p *Program) drain() {
	for len(p.work) > 0 {
		n := p.work[len(p.work)-1]
		p.work = p.work[:len(p.work)-1]
		n.Sites = make([]*Site, len(n.Func.Sites))
		for i := range n.Func.Sites {
			s := &Site{Site: &n.Func.Sites[i], In: n, Index: i}
			n.Sites[i] = s
			s.Targets = append(p.targets(s), p.hooks(s)...)
			p.resolveIndirect(s)
			for _, arg := range s.Args {
				p.functions(arg, n) // callees may call them
			}
		}
	}
}

// Asks reports whether the transactions of a function must be proved.
func (p *Program) Asks(f *Func) bool { return p.Asked == nil || p.Asked(f) }

// Has reports whether the function itself has a site with the effect.
func (f *Func) Has(effect catalog.Effect) bool {
	return slices.ContainsFunc(f.Sites, func(s *Site) bool { return s.Site.Has(effect) })
}

func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}
