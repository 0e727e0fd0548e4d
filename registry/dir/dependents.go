package dir

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// Dependents returns the subjects, sorted, of which some version refers to one
// of the files, also through others: a change of the files changes what their
// events mean, though their own text stays. A file need not exist.
func (r *Registry) Dependents(ctx context.Context, files ...string) ([]string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	names := map[string]bool{}
	protos := slices.DeleteFunc(slices.Clone(files), func(file string) bool { return !resolve.IsProto(file) })
	others := slices.DeleteFunc(slices.Clone(files), resolve.IsProto)
	if err := r.messageDependents(ctx, files, names); err != nil {
		return nil, err
	}
	r.aliasDependents(ctx, files, names)
	if len(protos) > 0 {
		r.protoDependents(protos, names)
	}
	if err := r.otherDependents(ctx, others, names); err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(names)), nil
}

// otherDependents resolves every subject, since references of JSON Schema and
// Avro may go by names.
func (r *Registry) otherDependents(ctx context.Context, files []string, names map[string]bool) error {
	if len(files) == 0 {
		return nil
	}
	wanted := map[string]bool{}
	for _, file := range files {
		wanted[file] = true
	}
	for name, s := range r.subjects {
		if resolve.IsProto(s.anyFile()) || s.message != nil {
			continue
		}
		if _, err := r.whole(ctx, name); err != nil {
			return err
		}
		for _, c := range s.closures {
			for file := range c.consulted {
				if wanted[file] {
					names[name] = true
				}
			}
		}
	}
	return nil
}

// protoDependents follows import statements backwards. An import is taken to mean
// every file whose path ends in it: a subject too many does no harm.
func (r *Registry) protoDependents(files []string, names map[string]bool) {
	importers := r.importers()
	seen := map[string]bool{}
	for ; len(files) > 0; files = files[1:] {
		for suffix, more := files[0], true; more; _, suffix, more = strings.Cut(suffix, "/") {
			for _, importer := range importers[suffix] {
				if seen[importer] {
					continue
				}
				seen[importer] = true
				files = append(files, importer)
				if name, ok := r.files[importer]; ok {
					names[name] = true
				}
			}
		}
	}
}

// importers maps each import path to the files that import it, among the subjects'
// files and all that these import. Texts are read and not kept.
func (r *Registry) importers() map[string][]string {
	importers := map[string][]string{}
	seen := map[string]bool{}
	var open []string
	for file := range r.files {
		if resolve.IsProto(file) {
			open = append(open, file)
			seen[file] = true
		}
	}
	for ; len(open) > 0; open = open[1:] {
		file := open[0]
		raw, err := r.readFile(file)
		if err != nil {
			continue
		}
		for _, name := range protobuf.Imports(resolve.Decode(file, raw).Text) {
			name = path.Clean(name)
			if importers[name] = append(importers[name], file); len(importers[name]) > 1 {
				continue
			}
			for _, target := range r.resolver.ProtosEndingIn(name) {
				if !seen[target] {
					seen[target] = true
					open = append(open, target)
				}
			}
		}
	}
	return importers
}
