package jsonschema

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// A form is a compiled schema without its text: enough for a verdict, not for
// its reasons.
type form struct{ writer, reader lenient.Side }

// form compiles a schema for both sides.
func (cache *compileCache) form(ctx context.Context, p *cachedSchema, sem evctl.Semantics) (form, error) {
	plain, err := cache.compile(ctx, p, sem, false)
	if err != nil {
		return form{}, err
	}
	enforced, err := cache.compile(ctx, p, sem, sem.Policy != evctl.Strict)
	if err != nil {
		return form{}, err
	}
	return form{cache.writing(enforced, plain), reading(plain)}, nil
}

func reading(s *compile.Schema) lenient.Side { return lenient.Side{Says: s.Root.Lit, Words: s.Words} }

// writing returns a producer's side: what it enforces only takes events away.
func (cache *compileCache) writing(enforced, plain *compile.Schema) lenient.Side {
	side := reading(plain)
	if enforced != plain {
		side.Says = cache.table.And(enforced.Root.Lit, side.Says)
	}
	return side
}

// A diskCache stores forms on disk. The zero value stores nothing.
type diskCache struct {
	cache *diskcache.Cache
	tool  string
}

// packed is the number of versions whose forms are one entry. They have most of
// their nodes in common, and a new version changes the last entry alone.
const packed = 64

var errCrowded = errors.New("the versions are too large for one table")

// forms returns the forms of the versions, and compiles the versions only on a
// miss in the disk cache. The error is errCrowded or a compile error.
func (cache *compileCache) forms(ctx context.Context, from diskCache, versions []*evctl.Schema, sem evctl.Semantics) ([]form, error) {
	var key diskcache.Key
	if from.cache != nil {
		key = from.key(versions, sem)
		if forms := from.load(key, cache.table); len(forms) == len(versions) {
			return forms, nil
		}
	}
	forms := make([]form, len(versions))
	for i, s := range versions {
		if cache.table.Len() > maxNodes {
			return nil, errCrowded
		}
		var err error
		if forms[i], err = cache.form(ctx, cache.entry(s), sem); err != nil {
			return nil, err
		}
	}
	from.store(key, cache.table, forms)
	return forms, nil
}

func (s diskCache) key(versions []*evctl.Schema, sem evctl.Semantics) diskcache.Key {
	return diskcache.KeyOfSchemas(fmt.Sprintf("%s forms %#v", s.tool, sem), versions...)
}

func (s diskCache) store(key diskcache.Key, t *logic.Table, forms []form) {
	if s.cache == nil {
		return
	}
	var lits []logic.Lit
	for _, f := range forms {
		lits = append(lits, f.writer.Says, f.writer.Words, f.reader.Says, f.reader.Words)
	}
	s.cache.Put(key, t.Encode(lits))
}

// load returns nothing for an entry that is absent or damaged.
func (s diskCache) load(key diskcache.Key, t *logic.Table) (forms []form) {
	data, _ := s.cache.Get(key)
	for l, _ := t.Decode(data); len(l) >= 4; l = l[4:] {
		forms = append(forms, form{lenient.Side{Says: l[0], Words: l[1]}, lenient.Side{Says: l[2], Words: l[3]}})
	}
	return forms
}
