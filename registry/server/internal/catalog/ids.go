package catalog

import (
	"context"
	"strings"
)

// spareIDs is the most that an import raises a counter to, so that it cannot use up the ids.
// A higher imported id is only taken.
const spareIDs = 1 << 30

// counter returns the id above which a context goes on. It never falls. globalContext can hold no
// subject: its counter is a lower bound for all contexts, also for those that do not exist yet.
func (s *state) counter(context string) int { return s.contexts[context].counter() }

func (r *contextRecord) counter() int {
	switch {
	case r == nil:
		return 0
	case r.Spare:
		return r.LastID
	}
	return min(r.LastID, spareIDs)
}

// raised returns the record with a counter of at least id.
func (r *contextRecord) raised(id int, deleted bool) *contextRecord {
	id = max(id, r.counter())
	return &contextRecord{LastID: id, Spare: id > spareIDs, Deleted: deleted}
}

// nextID returns an id that the context has never used, or one above maxNumber if none is left.
func (s *state) nextID(context string) int {
	id := s.lastID(context) + 1
	for s.schemas[idKey{context, id}] != nil {
		id++
	}
	return id
}

// lastID returns the highest id that a context may have given out.
func (s *state) lastID(context string) int { return max(s.counter(context), s.counter(globalContext)) }

// LastID returns the highest id that a context may have given out, even if its schema is deleted permanently.
func (c *Catalog) LastID(ctx context.Context, name string) (int, error) {
	return read(ctx, c, func(s *state) (int, error) { return s.lastID(name), nil })
}

// Counters returns LastID of every context, also of those that are empty or deleted, and of globalContext.
func (c *Catalog) Counters(ctx context.Context) (map[string]int, error) {
	return read(ctx, c, func(s *state) (map[string]int, error) {
		counters := map[string]int{DefaultContext: s.lastID(DefaultContext)}
		for name := range s.contexts {
			counters[name] = s.lastID(name)
		}
		return counters, nil
	})
}

// RaiseCounters makes each named context give out only higher ids. It adds no context to the list.
func (c *Catalog) RaiseCounters(ctx context.Context, counters map[string]int) error {
	_, err := write(ctx, c, func(t *transaction) (none struct{}, _ error) {
		for name, id := range counters {
			if !strings.HasPrefix(name, ".") || strings.Contains(name, ":") || checkScope(Qualify(name, "")) != nil || id > maxNumber {
				return none, Errorf(CodeNotPermitted, "Invalid counter %q: want a context such as \".team\", and an id up to %d", name, maxNumber)
			}
			if record := t.contexts[name]; id > record.counter() {
				t.set(contextKey(name), record.raised(id, record == nil || record.Deleted))
			}
		}
		return none, nil
	})
	return err
}

// LastGiven returns, without a query, the id above which a restore must start the counters. It never falls.
func (c *Catalog) LastGiven() (id int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for context := range c.state.contexts {
		id = max(id, c.state.counter(context))
	}
	return id
}
