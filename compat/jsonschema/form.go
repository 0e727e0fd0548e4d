package jsonschema

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/diskcache"
)

// A form is a compiled schema without its text: enough for a verdict, not for
// its reasons.
type form struct{ writer, reader lenient.Side }

// form compiles a schema for both sides.
func (w *workshop) form(ctx context.Context, p *piece, sem evctl.Semantics) (form, error) {
	plain, err := w.compile(ctx, p, sem, false)
	if err != nil {
		return form{}, err
	}
	enforced, err := w.compile(ctx, p, sem, sem.Policy != evctl.Strict)
	if err != nil {
		return form{}, err
	}
	return form{w.writing(enforced, plain), reading(plain)}, nil
}

func reading(s *compile.Schema) lenient.Side { return lenient.Side{Says: s.Root.Lit, Words: s.Words} }

// writing returns a producer's side: what it enforces only takes events away.
func (w *workshop) writing(enforced, plain *compile.Schema) lenient.Side {
	side := reading(enforced)
	if enforced != plain {
		side.Says = w.table.And(side.Says, plain.Root.Lit)
	}
	return side
}

// A shelf keeps forms on disk. The zero value keeps nothing.
type shelf struct {
	cache *diskcache.Cache
	tool  string
}

// packed is the number of versions whose forms are one entry. They have most of
// their nodes in common, and a new version changes the last entry alone.
const packed = 64

var errCrowded = errors.New("the versions are too large for one table")

// forms returns those of the versions, which it reads only if the shelf does
// not have them. The error is errCrowded, or that of one that does not compile.
func (w *workshop) forms(ctx context.Context, from shelf, versions []*evctl.Schema, sem evctl.Semantics) ([]form, error) {
	var key diskcache.Key
	if from.cache != nil {
		key = from.key(versions, sem)
		if forms := from.load(key, w.table); len(forms) == len(versions) {
			return forms, nil
		}
	}
	forms := make([]form, len(versions))
	for i, s := range versions {
		if w.table.Len() > maxNodes {
			return nil, errCrowded
		}
		var err error
		if forms[i], err = w.form(ctx, w.piece(s), sem); err != nil {
			return nil, err
		}
	}
	from.store(key, w.table, forms)
	return forms, nil
}

func (s shelf) key(versions []*evctl.Schema, sem evctl.Semantics) diskcache.Key {
	return diskcache.KeyOfSchemas(fmt.Sprintf("%s forms %#v", s.tool, sem), versions...)
}

func (s shelf) store(key diskcache.Key, t *logic.Table, forms []form) {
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
func (s shelf) load(key diskcache.Key, t *logic.Table) (forms []form) {
	data, _ := s.cache.Get(key)
	for l, _ := t.Decode(data); len(l) >= 4; l = l[4:] {
		forms = append(forms, form{lenient.Side{Says: l[0], Words: l[1]}, lenient.Side{Says: l[2], Words: l[3]}})
	}
	return forms
}
