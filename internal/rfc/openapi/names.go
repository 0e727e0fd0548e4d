package openapi

import (
	"maps"
	"slices"
)

// Join adds the operations of another document. Operations that change something at different
// routes under one id are then named by their routes, so that none gets the results of another.
func Join(d *Document, more ...Operation) {
	d.Operations = append(d.Operations, more...)
	first, shared := map[string]string{}, map[string]bool{}
	for _, o := range d.Operations {
		if o.ID != "" && o.mutates() {
			if first[o.ID] == "" {
				first[o.ID] = o.route()
			}
			shared[o.ID] = shared[o.ID] || first[o.ID] != o.route()
		}
	}
	d.sharedIDs = map[string]string{}
	for i, o := range d.Operations {
		if shared[o.ID] && o.mutates() {
			d.Operations[i].sharesID, d.sharedIDs[o.route()] = true, o.ID
		}
	}
}

// SharedID returns the id that the operation of a name shares with another, or "". The document may be nil.
func SharedID(d *Document, name string) string {
	if d == nil {
		return ""
	}
	return d.sharedIDs[name]
}

// Sharers returns the names of the operations that share an id, by that id. The document may be nil.
func Sharers(d *Document) map[string][]string {
	if d == nil {
		return nil
	}
	names := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(d.sharedIDs)) {
		names[d.sharedIDs[name]] = append(names[d.sharedIDs[name]], name)
	}
	return names
}

// Spread returns a copy of a contract's entries in which that of a shared id is under the name of each of its operations.
// An id stays if one of them has its own entry too, so that it counts as unknown; see [SharedHint].
func Spread[T any](d *Document, entries map[string]T) map[string]T {
	out := maps.Clone(entries)
	for id, names := range Sharers(d) {
		entry, declared := entries[id]
		if !declared {
			continue
		}
		delete(out, id)
		for _, name := range names {
			if _, twice := entries[name]; twice {
				out[id] = entry
			}
			out[name] = entry
		}
	}
	return out
}

// SharedHint returns the end of a message about an unknown name, if the name is the id of several operations.
func SharedHint(d *Document, id string) string {
	if d == nil || !slices.ContainsFunc(d.Operations, func(o Operation) bool { return o.sharesID && o.ID == id }) {
		return ""
	}
	return "; several operations have that id, so name either all of them by the id, or each by its method and path"
}

func (o Operation) route() string { return o.Method + " " + o.Path }

func (o Operation) mutates() bool {
	return slices.Contains([]string{"POST", "PUT", "PATCH", "DELETE"}, o.Method)
}
