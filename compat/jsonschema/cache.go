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
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A compileCache's table is discarded above maxNodes, or above keptNodes when its
// schemas are cleared.
const (
	maxNodes  = 300_000
	keptNodes = 4_000
)

// A compileCache holds compiled schemas in one hash-consed table, so versions of
// a subject share equal subschemas.
type compileCache struct {
	table         *logic.Table
	memo          *compile.Memo
	schemas       map[*evctl.Schema]*cachedSchema
	alike         map[uint64][]*cachedSchema // by hash of the text
	verifiers     map[evctl.Semantics]*jsonschema.Verifier
	checker       jsonschema.Checker
	search        *search.Search
	lens          *lenient.Lens
	workQueue     chan func() // see runInWorker
	recentAliases [2]alias    // most recent first
	seed          maphash.Seed
	bytes         int // total size of the cached schema texts
}

// A cachedSchema is a parsed schema with its compiled forms and findings.
type cachedSchema struct {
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

// An alias maps a schema to the cache entry of an equivalent schema.
type alias struct {
	of    *evctl.Schema
	entry *cachedSchema
}

type compileResult struct {
	schema *compile.Schema
	err    error
}

// newCompileCache returns an empty cache that uses the memo's table.
func newCompileCache(memo *compile.Memo) *compileCache {
	return &compileCache{
		table:     memo.Table(),
		memo:      memo,
		schemas:   map[*evctl.Schema]*cachedSchema{},
		alike:     map[uint64][]*cachedSchema{},
		verifiers: map[evctl.Semantics]*jsonschema.Verifier{},
		workQueue: make(chan func()),
		seed:      maphash.MakeSeed(),
	}
}

// cleared returns an empty cache. A small table is reused.
func (cache *compileCache) cleared() *compileCache {
	if cache.table.Len() > keptNodes {
		return newCompileCache(compile.NewMemo(logic.NewTable()))
	}
	return newCompileCache(cache.memo)
}

// entry returns the cache entry of a schema, and parses the schema on a miss.
func (cache *compileCache) entry(s *evctl.Schema) *cachedSchema {
	if p := cache.known(s); p != nil {
		return p
	}
	p := &cachedSchema{schema: s, compiled: map[compile.Options]compileResult{}, faulty: map[string][]evctl.Finding{}}
	p.doc, p.err = compile.Parse(s)
	cache.schemas[s] = p
	hash := maphash.Bytes(cache.seed, s.Text)
	cache.alike[hash] = append(cache.alike[hash], p)
	cache.bytes += len(s.Text)
	return p
}

// known returns the cache entry of a schema or of an equivalent one, or nil.
func (cache *compileCache) known(s *evctl.Schema) *cachedSchema {
	if p := cache.schemas[s]; p != nil {
		return p
	}
	for _, known := range cache.recentAliases {
		if known.of == s {
			return known.entry
		}
	}
	for _, p := range cache.alike[maphash.Bytes(cache.seed, s.Text)] {
		if p.same(s) {
			cache.recentAliases = [2]alias{{s, p}, cache.recentAliases[0]}
			return p
		}
	}
	return nil
}

// same reports whether another schema means the same wherever it is read. One
// with references to others stands for itself.
func (p *cachedSchema) same(s *evctl.Schema) bool {
	known := p.schema
	if len(s.Refs)+len(known.Refs) > 0 || !bytes.Equal(s.Text, known.Text) || path.Dir(s.File) != path.Dir(known.File) {
		return false
	}
	return s.File == known.File || p.doc != nil && !p.local && !p.mayName(s.File) && !p.mayName(known.File)
}

// mayName reports whether a reference in the schema may name a file.
func (p *cachedSchema) mayName(file string) bool {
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
func (cache *compileCache) compile(ctx context.Context, p *cachedSchema, sem evctl.Semantics, enforce bool) (*compile.Schema, error) {
	sem.Level, sem.Tolerant = "", false // say nothing to the compiler
	c := cache.compileWith(ctx, p, compile.Options{Semantics: sem})
	if c.err == nil && enforce && c.schema.Open {
		c = cache.compileWith(ctx, p, compile.Options{Semantics: sem, Enforce: true})
	}
	return c.schema, c.err
}

func (cache *compileCache) compileWith(ctx context.Context, p *cachedSchema, options compile.Options) compileResult {
	c, ok := p.compiled[options]
	if ok {
		return c
	}
	if c.err = p.err; c.err == nil {
		c.schema, c.err = cache.memo.Compile(ctx, p.schema, p.doc, options)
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
