package catalog

import (
	"cmp"
	"context"
)

// Try takes the steps of Register and stores nothing. It returns the version that holds the
// schema already, or the error that Register would return, or neither.
func (c *Catalog) Try(ctx context.Context, subject string, r Request) (*Entry, error) {
	subject = Canonical(subject)
	if err := cmp.Or(checkSubject(subject), r.check()); err != nil {
		return nil, err
	}
	unlock, err := c.checking.lock(ctx, subject)
	if err != nil {
		return nil, err
	}
	defer unlock()
	b, err := read(ctx, c, func(s *state) (basis, error) { return c.basis(s, subject, r), nil })
	if err != nil {
		return nil, err
	}
	p, err := c.propose(ctx, b, r)
	if err == nil {
		if e, ok := c.registered(ctx, p); ok {
			return &e, nil
		}
	}
	if err := cmp.Or(b.checkMode(r), err); err != nil {
		return nil, err
	}
	return nil, c.admit(ctx, p)
}
