package catalog

import (
	"bytes"
	"context"
	"io"
	"slices"

	"github.com/evctl/evctl/registry/server/internal/store"
)

// Backup returns memory as a backup, also while the store is away or lacks changes.
func (c *Catalog) Backup(ctx context.Context) ([]byte, error) {
	if err := c.ReserveAnswer(ctx, largeAnswers); err != nil {
		return nil, err
	}
	content, err := read(ctx, c, func(s *state) ([]change, error) { return s.content(), nil })
	if err != nil {
		return nil, err
	}
	var backup bytes.Buffer
	err = store.WriteBackup(&backup, store.Format, func(write func(store.Record) error) error {
		for _, change := range content {
			if err := write(change.encode()); err != nil {
				return err
			}
		}
		return nil
	})
	return backup.Bytes(), failure(err)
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
	counters, err := decode(slices.DeleteFunc(slices.Clone(records), func(r store.Record) bool { return r.Kind != kindContext }))
	if err != nil {
		return err
	}
	// Earlier releases ignore the counter of globalContext, so every other one is raised too.
	contexts := map[string]*contextRecord{DefaultContext: {}, globalContext: {Deleted: true}}
	for _, c := range counters {
		swap(contexts, c.key.Name, c.value)
	}
	for name, record := range contexts {
		if lastID > record.counter() {
			records = append(records, change{contextKey(name), record.raised(lastID, record.Deleted)}.encode())
		}
	}
	return store.Restore(ctx, location, records)
}
