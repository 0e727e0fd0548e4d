package migrate

import (
	"context"
	"maps"
	"net/http"
	"slices"
)

// holders returns a version for each id.
func (s *snapshot) holders() map[schemaID]key {
	holders := map[schemaID]key{}
	for _, k := range s.keys() {
		holders[schemaID{prefixOf(k.subject), s.versions[k].ID}] = k
	}
	return holders
}

// readCopy reads the target, and records in want which versions the target holds in another form.
// The target drops a BOM, prints a descriptor and numbers a reference to the latest version, for example.
func readCopy(ctx context.Context, target client, want *snapshot, progress Progress) (*snapshot, error) {
	have, err := read(ctx, target, slices.Collect(maps.Keys(want.settings)), progress)
	if err != nil {
		return nil, err
	}
	holders := have.holders()
	for k, v := range want.versions {
		holder, taken := holders[schemaID{prefixOf(k.subject), v.ID}]
		if !taken || v.difference(have.versions[holder].content) == "" {
			continue
		}
		stored := &have.versions[holder].content
		if same, err := target.findsAlike(ctx, holder.subject, v.pinnedLike(*stored), *stored); err != nil {
			return nil, err
		} else if same {
			v.stored = stored
		}
	}
	return have, nil
}

// pinnedLike gives references to the latest version the numbers that they got when other was stored.
func (c content) pinnedLike(other content) content {
	c.References = slices.Clone(c.References)
	for i, ref := range c.References {
		if ref.Version < 0 && i < len(other.References) {
			c.References[i].Version = other.References[i].Version
		}
	}
	return c
}

// findsAlike reports whether the look-ups of two contents in a subject find one id.
func (c client) findsAlike(ctx context.Context, subject string, a, b content) (bool, error) {
	var found [2]struct{ ID int }
	for i, sent := range []content{a, b} {
		err := c.call(ctx, http.MethodPost, subjectPath(subject)+"?deleted=true", sent, &found[i])
		if _, refused := refusal(err); refused {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	return found[0] == found[1], nil
}
