package catalog

import (
	"context"
	"io"
	"slices"

	"github.com/evctl/evctl/registry/server/internal/store"
)

// spareIDs is where a context goes on once an import has taken the largest id.
const spareIDs = 1 << 30

// counter returns a context's highest id. globalContext can hold no subject: its counter is
// a lower bound for all contexts, also for those that do not exist yet.
func (s *state) counter(context string) int {
	if record := s.contexts[context]; record != nil {
		return record.LastID
	}
	return 0
}

// nextID returns an id that the context has never used, or one above maxNumber if none is left.
func (s *state) nextID(context string) int {
	last := s.counter(context)
	if last >= maxNumber {
		last = spareIDs
	}
	id := max(last, s.counter(globalContext)) + 1
	for s.schemas[idKey{context, id}] != nil {
		id++
	}
	return id
}

// LastID returns the highest id that a context may have given out, even if its schema is deleted permanently.
func (c *Catalog) LastID(ctx context.Context, name string) (int, error) {
	return read(ctx, c, func(s *state) (int, error) { return max(s.counter(name), s.counter(globalContext)), nil })
}

// LastGiven returns, without a query, the id above which a restore must start the counters.
func (c *Catalog) LastGiven() (id int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for context := range c.state.contexts {
		id = max(id, c.state.nextID(context)-1)
	}
	return id
}

// Restore fills an empty store from a backup. Every context then gives out only ids above lastID.
func Restore(ctx context.Context, location string, backup io.Reader, lastID int) error {
	if lastID < 0 || lastID >= maxNumber {
		return Errorf(CodeNotPermitted, "the last id must be between 0 and %d", maxNumber-1)
	}
	records, err := store.ReadBackup(backup)
	if err != nil {
		return err
	}
	key, least := contextKey(globalContext), newState()
	if i := slices.IndexFunc(records, func(r store.Record) bool { return r.Key == key }); i >= 0 {
		earlier, err := decode(records[i : i+1])
		if err != nil {
			return err
		}
		least.apply(earlier[0])
	}
	if lastID > least.counter(globalContext) {
		records = append(records, change{key, &contextRecord{LastID: lastID, Deleted: true}}.encode())
	}
	return store.Restore(ctx, location, records)
}
