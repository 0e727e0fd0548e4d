package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

// readers is how many requests are under way at one time.
const readers = 8

// read takes a snapshot. It also reads the settings of the given scopes, which may have no versions.
func read(ctx context.Context, c client, scopes []string, progress Progress) (*snapshot, error) {
	prefixes, subjects, err := list(ctx, c)
	if err != nil {
		return nil, err
	}
	s := &snapshot{versions: map[key]*version{}, settings: map[string]settings{}, maxIDs: map[string]int{}, doubts: map[string]string{}, subjects: len(subjects)}
	scopes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(scopes, prefixes, subjects))))
	liveIDs := map[string]int{} // by prefix, to ask for the counter with: a dead version's id may get an error
	var mu sync.Mutex
	done := 0
	group, reading := errgroup.WithContext(ctx)
	group.SetLimit(readers)
	for _, scope := range scopes {
		group.Go(func() error {
			own, err := readSettings(reading, c, scope)
			var skipped error
			if answered(err) && scope != prefixOf(scope) {
				skipped, err = err, nil
			}
			var versions []*version
			if _, listed := slices.BinarySearch(subjects, scope); listed && err == nil {
				versions, err = readVersions(reading, c, scope)
			}
			mu.Lock()
			defer mu.Unlock()
			if done++; skipped == nil {
				s.settings[scope] = own
			} else {
				s.notef("%s: skipped the settings: %v", scope, skipped)
			}
			for _, v := range versions {
				s.versions[key{scope, v.Number}] = v
				s.maxIDs[prefixOf(scope)] = max(s.maxIDs[prefixOf(scope)], v.ID)
				if !v.deleted && v.fault == "" {
					liveIDs[prefixOf(scope)] = max(liveIDs[prefixOf(scope)], v.ID)
				}
			}
			progress("reading the "+c.role, done, len(scopes))
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return s, s.readCounters(ctx, c, prefixes, liveIDs)
}

// list returns the prefixes of the contexts, and the sorted subjects with the soft-deleted ones.
func list(ctx context.Context, c client) (prefixes, subjects []string, err error) {
	var contexts []string
	if err := c.getOptional(ctx, "/contexts", &contexts); err != nil {
		return nil, nil, err
	}
	roots := map[string]string{"": ""} // of the routes, by prefix
	for _, name := range contexts {
		if name = "." + strings.TrimPrefix(name, "."); name != "." {
			roots[":"+name+":"] = "/contexts/" + url.PathEscape(name)
		}
	}
	found := map[string]bool{}
	for prefix, root := range roots {
		// A registry may cap a list, or ignore the offset: a page without a new name is the last.
		for seen := map[string]bool{}; ; {
			var page []string
			offset := len(seen)
			if err := c.get(ctx, fmt.Sprintf("%s/subjects?deleted=true&offset=%d", root, offset), &page); err != nil {
				return nil, nil, err
			}
			for _, name := range page {
				seen[name], found[qualify(prefix, name)] = true, true
			}
			if len(seen) == offset {
				break
			}
		}
	}
	delete(roots, unfinished) // the target keeps that scope's settings for itself
	return slices.Collect(maps.Keys(roots)), slices.Sorted(maps.Keys(found)), nil
}

// readVersions returns a version that the registry fails to serve with its fault, so that it stops no other.
func readVersions(ctx context.Context, c client, subject string) ([]*version, error) {
	var all, live []int
	err := cmp.Or(c.get(ctx, subjectPath(subject)+"/versions?deleted=true", &all), c.getOptional(ctx, subjectPath(subject)+"/versions", &live))
	if answered(err) {
		return []*version{{fault: err.Error()}}, nil
	} else if err != nil {
		return nil, err
	}
	slices.Sort(live)
	var versions []*version
	for _, number := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(all, live)))) {
		var answer struct {
			version
			Subject, GUID string
		}
		v := &answer.version
		err := c.get(ctx, key{subject, number}.path()+"?deleted=true", &answer)
		switch other := qualify(prefixOf(subject), answer.Subject); {
		case answered(err):
			v.fault = err.Error()
		case err != nil:
			return nil, err
		case other != subject && answer.Subject != "":
			v.ID, v.fault = 0, fmt.Sprintf("the answer is about %s: remove the alias for the time of the import", other)
		case v.ID < 1 || v.Number != number || strings.TrimSpace(v.Text) == "":
			v.fault = "the response lacks the id, the version or the schema"
		}
		if v.ID > math.MaxInt32 {
			v.ID, v.fault = 0, "the id is over 32 bits"
		}
		_, isLive := slices.BinarySearch(live, number)
		v.Number, v.Type, v.guid, v.deleted = number, cmp.Or(v.Type, "AVRO"), answer.GUID, !isLive
		versions = append(versions, v)
	}
	return versions, nil
}

// answered reports whether an error is a registry's answer about one item, and not a failure of the connection or the login.
func answered(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	return errors.Is(err, errMalformed) || ok && e.status <= http.StatusInternalServerError && e.status != http.StatusUnauthorized && e.status != http.StatusTooManyRequests
}

// skipOdd takes out the versions that cannot be read, and those whose id the source serves another schema for.
func (s *snapshot) skipOdd(ctx context.Context, source client) error {
	holders := map[schemaID][]key{}
	for _, k := range s.keys() {
		if v := s.versions[k]; v.fault != "" {
			s.skip(k, v.fault)
			delete(s.settings[k.subject].config, "alias") // which would lead a later run to another subject
		} else {
			id := schemaID{prefixOf(k.subject), v.ID}
			holders[id] = append(holders[id], k)
		}
	}
	for id, keys := range holders {
		owner := keys[0]
		differs := func(k key) bool { return s.versions[k].difference(s.versions[owner].content) != "" }
		if !slices.ContainsFunc(keys, differs) {
			continue
		}
		var served content
		if err := source.getOptional(ctx, idPath(id.prefix, id.id), &served); err != nil && !answered(err) {
			return err
		}
		live := slices.IndexFunc(keys, func(k key) bool { return !s.versions[k].deleted })
		if i := slices.IndexFunc(keys, func(k key) bool { return s.versions[k].Text == served.Text }); i >= 0 {
			owner = keys[i]
		} else if live >= 0 {
			owner = keys[live]
		}
		for _, k := range keys {
			if differs(k) {
				s.skip(k, fmt.Sprintf("its id %d also stands for %s, which differs", id.id, owner))
			}
		}
	}
	return nil
}

// readSettings returns a scope's own settings, but for a context the config that is in force:
// registries differ in their defaults, and in what a context inherits.
func readSettings(ctx context.Context, c client, scope string) (s settings, err error) {
	var config map[string]any
	var mode struct{ Mode string }
	query := fmt.Sprint("?defaultToGlobal=", scope == prefixOf(scope))
	if err := cmp.Or(c.getOptional(ctx, scopePath("config", scope)+query, &config), c.getOptional(ctx, scopePath("mode", scope), &mode)); err != nil {
		return s, err
	}
	if level, ok := config["compatibilityLevel"]; ok {
		config["compatibility"] = level
		delete(config, "compatibilityLevel")
	}
	maps.DeleteFunc(config, func(_ string, value any) bool { return value == nil })
	return settings{config: config, mode: mode.Mode}, nil
}

// dropInheritedModes serves registries that answer for every subject with the registry's mode.
// A copy of those answers would make later changes of the registry's mode ineffective.
func (s *snapshot) dropInheritedModes() {
	for scope, own := range s.settings {
		if scope != prefixOf(scope) && own.mode != s.settings[""].mode {
			return
		}
	}
	for scope, own := range s.settings {
		if scope != prefixOf(scope) {
			s.settings[scope] = settings{config: own.config}
		}
	}
}
