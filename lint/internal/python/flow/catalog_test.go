package flow

import (
	"slices"
	"testing"
)

func TestCatalogEntriesAreComplete(t *testing.T) {
	known := []effect{
		"insert", "update", "delete", "merge", none, read, save, add, execute, commit,
		publish, job, broadcast, mayPublish, mayWrite, pay, run, onCommit, connect, signal, exit,
	}
	for i, e := range loadCatalog().entries {
		if len(e.library)+len(e.named)+len(e.given) == 0 || len(e.effects) == 0 {
			t.Errorf("entry %d lacks a receiver or an effect", i)
		}
		for name, given := range e.effects {
			if !slices.Contains(known, given) {
				t.Errorf("%s has the unknown effect %q", name, given)
			}
		}
	}
}
