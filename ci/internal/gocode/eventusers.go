package gocode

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
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/registry/dir"
)

// eventUsers returns the event types whose schema or consumer's contract is among the changed files, and
// the Go files that may use them. It searches text, and loads no module. The name of an event may come
// from a dependency, so each file that imports the envelope or a broker's client, or names an outbox, counts.
func (l linter) eventUsers(ctx context.Context, changed map[string]bool) (events, users []string, err error) {
	var schemas, roots []string
	for file := range changed {
		if ending := strings.ToLower(path.Ext(file)); ending == ".yaml" || ending == ".yml" {
			if consumed, ok := consumedEvents(file, l.Change.Ancestor.Files, l.Change.Head.Files); ok {
				if len(consumed) > 0 {
					events = append(events, consumed...)
					roots = append(roots, RootOf(l.Change.Head.Files, file))
				}
				continue
			}
		}
		if l.mayBeJSONSchema(file) {
			schemas = append(schemas, file)
		}
	}
	subjects, err := l.subjectsOf(ctx, append(schemas, l.Change.SubmoduleFiles()...))
	if len(subjects) > 0 {
		events = append(events, subjects...)
		roots = []string{"."}
	}
	if err != nil || len(events) == 0 {
		return nil, nil, err
	}
	known, err := catalog.Default()
	if err != nil {
		return nil, nil, err
	}
	isClient := known.Messaging()
	hasOtherNames := sources.EventTypes(l.Policy.Config, nil).Joins()
	for _, file := range ownFiles(l.Change.Head.Files) {
		if !change.IsCode(file) || !slices.ContainsFunc(roots, func(root string) bool { return change.IsBelow(file, root) }) {
			continue
		}
		text := string(discover.Read(l.Change.Head.Files, file))
		has := func(part string) bool { return strings.Contains(text, part) }
		marksEvent := has("//evctl:event") && (hasOtherNames || slices.ContainsFunc(events, has))
		if marksEvent || has("outbox") || has("Outbox") || has(`"github.com/evctl/evctl/envelope"`) || imports(text, isClient) {
			users = append(users, file)
		}
	}
	return events, users, nil
}

func (l linter) mayBeJSONSchema(file string) bool {
	format, _ := schemafile.FormatOf(file)
	return file != "" && format != evctl.Avro && format != evctl.Protobuf && l.Change.CouldBeSchema(file)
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

// subjectsOf returns the subjects that hold or refer to changed schema files, on either side, and the updated upstream ones.
func (l linter) subjectsOf(ctx context.Context, schemas []string) (subjects []string, err error) {
	if l.Policy.UpdatesUpstream(l.Change) {
		none, _ := dir.Open(nil, dir.Layout{})
		// An unreadable entry makes its subjects differ, and the check of a payload then reports the error.
		now, _ := l.Catalog(ctx, l.Policy.Config, none)
		before, _ := sources.NewCatalog(ctx, l.Policy.Approval, none, l.Change.Ancestor.Files, l.Change.Ancestor.Files)
		subjects = change.Union(now.Differing(before), before.Differing(now))
	}
	if len(schemas) == 0 {
		return subjects, nil
	}
	if l.Scope.Has(check.Schemas) {
		return append(subjects, l.Registries.Touched...), nil
	}
	for _, files := range []fs.FS{l.Change.Ancestor.Files, l.Change.Unignored} {
		side, err := dir.Open(files, sources.Layout(l.Policy.Config))
		if err != nil {
			return nil, usage.Wrap(err, "evctl config verify")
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
