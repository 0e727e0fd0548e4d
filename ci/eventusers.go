package ci

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/registry/dir"
)

// eventUsers returns the event types whose schema or consumer's contract is among the changed files, and
// the Go files that may use them. It searches text, and loads no module. The name of an event may come
// from a dependency, so each file that imports the envelope or a broker's client counts.
func (r *run) eventUsers(ctx context.Context, s *sides, changed map[string]bool) (events, users []string, err error) {
	var schemas, roots []string
	for file := range changed {
		if ending := strings.ToLower(path.Ext(file)); ending == ".yaml" || ending == ".yml" {
			if consumed, ok := consumedEvents(file, r.scope.ancestor, s.files); ok {
				if len(consumed) > 0 {
					events, roots = append(events, consumed...), append(roots, codeRoot(s.files, file))
				}
				continue
			}
		}
		if format, _ := schemafile.FormatOf(file); file != "" && format != evctl.Avro && format != evctl.Protobuf && r.couldBeSchema(file) {
			schemas = append(schemas, file)
		}
	}
	subjects, err := r.subjectsOf(ctx, s, schemas)
	if len(subjects) > 0 {
		events, roots = append(events, subjects...), []string{"."}
	}
	if err != nil || len(events) == 0 {
		return nil, nil, err
	}
	known, err := catalog.Default()
	if err != nil {
		return nil, nil, err
	}
	isClient := known.Messaging()
	for _, file := range ownFiles(s.files) {
		if !isCode(file) || !slices.ContainsFunc(roots, func(root string) bool { return root == "." || strings.HasPrefix(file, root+"/") }) {
			continue
		}
		text := string(discover.Read(s.files, file))
		has := func(part string) bool { return strings.Contains(text, part) }
		if has(`"github.com/evctl/evctl/envelope"`) || has("//evctl:event") && slices.ContainsFunc(events, has) || imports(text, isClient) {
			users = append(users, file)
		}
	}
	return events, users, nil
}

// imports reports whether Go source imports a package that passes a test.
func imports(source string, passes func(path string) bool) bool {
	file, _ := parser.ParseFile(token.NewFileSet(), "", source, parser.ImportsOnly) // the analysis reports syntax errors
	return file != nil && slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return passes(strings.Trim(i.Path.Value, "\"`")) })
}

// consumedEvents returns the event types that a contract lists on any side, and whether the file is a contract.
func consumedEvents(file string, sides ...fs.FS) (events []string, ok bool) {
	for _, files := range sides {
		if c, err := service.Parse(file, discover.Read(files, file)); err == nil {
			for _, consumed := range c.Spec.Consumes {
				events = slices.AppendSeq(events, maps.Keys(consumed.Events))
			}
			ok = true
		}
	}
	return events, ok
}

// subjectsOf returns the subjects that hold or refer to changed schema files, on either side.
func (r *run) subjectsOf(ctx context.Context, s *sides, schemas []string) (subjects []string, err error) {
	if len(schemas) == 0 {
		return nil, nil
	} else if !r.codeOnly {
		return s.subjects, nil
	}
	for _, files := range []fs.FS{r.scope.ancestor, r.scope.unignored} {
		side, err := dir.Open(files, layoutOf(r.config))
		if err != nil {
			return nil, &UsageError{err, "evctl config verify"}
		}
		dependents, err := side.Dependents(ctx, schemas...)
		if subjects = append(subjects, dependents...); err != nil {
			return nil, err
		}
		for _, file := range schemas {
			if name, _ := side.SubjectOf(file); name != "" {
				subjects = append(subjects, name)
			}
		}
	}
	return subjects, nil
}
