package jsonschema

import (
	"bytes"
	"context"
	"hash/maphash"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/internal/jsondoc"
	"github.com/evctl/evctl/internal/jsonschema"
)

// Bounds on the table of a workshop, at work and where nothing but it is kept:
// beyond them it is thrown away.
const (
	maxNodes  = 300_000
	keptNodes = 4_000
)

// A workshop is one table and the schemas compiled into it, so that all
// versions of a subject share their equal parts.
type workshop struct {
	table     *logic.Table
	memo      *compile.Memo
	pieces    map[*evctl.Schema]*piece
	alike     map[uint64][]*piece // by hash of the text
	verifiers map[evctl.Semantics]*jsonschema.Verifier
	checker   jsonschema.Checker
	search    *search.Search
	lens      *lenient.Lens
	errands   chan func() // see aside
	standIns  [2]standIn  // the latest
	seed      maphash.Seed
	bytes     int // of the texts of all pieces
}

// A piece is a schema in the workshop, and all that is known of it.
type piece struct {
	schema    *evctl.Schema
	doc       *jsondoc.Document
	err       error // of the text: a *compile.Problem
	compiled  map[compile.Options]compileResult
	latest    *compile.Schema            // whatever the options
	local     bool                       // what it means depends on its file's name
	addresses []string                   // that it may refer to; nil until somebody asks
	faulty    map[string][]evctl.Finding // by draft
	odd       []evctl.Finding
	oddDraft  compile.Draft // that odd was found under; 0 before
}

// A standIn is a piece that is as good as another schema.
type standIn struct {
	of    *evctl.Schema
	piece *piece
}

type compileResult struct {
	schema *compile.Schema
	err    error
}

// newWorkshop returns a workshop with the table of a memo and nothing else in it.
func newWorkshop(memo *compile.Memo) *workshop {
	return &workshop{
		table:     memo.Table(),
		memo:      memo,
		pieces:    map[*evctl.Schema]*piece{},
		alike:     map[uint64][]*piece{},
		verifiers: map[evctl.Semantics]*jsonschema.Verifier{},
		errands:   make(chan func()),
		seed:      maphash.MakeSeed(),
	}
}

// cleared returns a workshop without schemas. A table that is small is kept.
func (w *workshop) cleared() *workshop {
	if w.table.Len() > keptNodes {
		return newWorkshop(compile.NewMemo(logic.NewTable()))
	}
	return newWorkshop(w.memo)
}

// piece returns what the workshop knows of a schema, which it reads if that is nothing.
func (w *workshop) piece(s *evctl.Schema) *piece {
	if p := w.known(s); p != nil {
		return p
	}
	p := &piece{schema: s, compiled: map[compile.Options]compileResult{}, faulty: map[string][]evctl.Finding{}}
	p.doc, p.err = compile.Parse(s)
	w.pieces[s] = p
	hash := maphash.Bytes(w.seed, s.Text)
	w.alike[hash] = append(w.alike[hash], p)
	w.bytes += len(s.Text)
	return p
}

// known returns the piece of a schema, or nil. If another one has said the same
// before, that is as good: then it is compiled already.
func (w *workshop) known(s *evctl.Schema) *piece {
	if p := w.pieces[s]; p != nil {
		return p
	}
	for _, known := range w.standIns {
		if known.of == s {
			return known.piece
		}
	}
	for _, p := range w.alike[maphash.Bytes(w.seed, s.Text)] {
		if p.same(s) {
			w.standIns = [2]standIn{{s, p}, w.standIns[0]}
			return p
		}
	}
	return nil
}

// same reports whether another schema means the same wherever it is read. One
// with references to others stands for itself.
func (p *piece) same(s *evctl.Schema) bool {
	known := p.schema
	if len(s.Refs)+len(known.Refs) > 0 || !bytes.Equal(s.Text, known.Text) || path.Dir(s.File) != path.Dir(known.File) {
		return false
	}
	return s.File == known.File || p.doc != nil && !p.local && !p.mayName(s.File) && !p.mayName(known.File)
}

// mayName reports whether a reference in the piece may name a file.
func (p *piece) mayName(file string) bool {
	if p.addresses == nil {
		p.addresses = appendAddresses([]string{}, p.doc.Root)
	}
	name := path.Base(file)
	return slices.ContainsFunc(p.addresses, func(address string) bool { return strings.Contains(address, name) })
}

func appendAddresses(list []string, n *jsondoc.Node) []string {
	for _, m := range n.Members {
		if v := m.Value; v.Kind >= jsondoc.Array {
			list = appendAddresses(list, v)
		} else if strings.HasPrefix(m.Name, "$") && !strings.HasPrefix(v.Text, "#") {
			list = append(list, v.Text)
		}
	}
	for _, item := range n.Items {
		list = appendAddresses(list, item)
	}
	return list
}

// isLocal reports whether a reference that leads nowhere names the schema's file.
func isLocal(s *evctl.Schema, c *compile.Schema) bool {
	for name := range c.Unresolved {
		if strings.Contains(name, s.BaseURI()) {
			return true
		}
	}
	return false
}

// compile compiles a schema once. The producer's side enforces
// x-extensible-enum, where there is one.
func (w *workshop) compile(ctx context.Context, p *piece, sem evctl.Semantics, enforce bool) (*compile.Schema, error) {
	sem.Level = "" // says nothing to JSON
	c := w.compileWith(ctx, p, compile.Options{Semantics: sem})
	if c.err == nil && enforce && c.schema.Open {
		c = w.compileWith(ctx, p, compile.Options{Semantics: sem, Enforce: true})
	}
	return c.schema, c.err
}

func (w *workshop) compileWith(ctx context.Context, p *piece, options compile.Options) compileResult {
	c, ok := p.compiled[options]
	if ok {
		return c
	}
	if c.err = p.err; c.err == nil {
		c.schema, c.err = w.memo.Compile(ctx, p.schema, p.doc, options)
	}
	if c.err != nil && ctx.Err() != nil {
		return c
	}
	if c.err == nil {
		p.latest = c.schema
		p.local = p.local || isLocal(p.schema, c.schema)
	}
	p.compiled[options] = c
	return c
}
