package ci

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// classify returns the gap that a file is, unless it was checked or is no contract.
func (r *run) classify(ctx context.Context, s *sides, file string) (g gap, isGap bool) {
	missed := func(remedy, cause string, args ...any) (gap, bool) {
		return gap{family: "compat", cause: fmt.Sprintf(cause, args...), remedy: remedy}, true
	}
	if slices.Contains(r.scope.submodules, file) {
		return r.classifySubmodule(ctx, s, file)
	}
	role, reason := s.current.Role(file)
	if role == dir.Copy && r.lacksGenerated(s, file) {
		return missed("run jsonschema-tools materialize", "versions are generated from it, and none changed with it")
	}
	if role == dir.Member || role == dir.Copy || path.Ext(file) == ".go" || discover.IsDocumentation(file) {
		return g, false
	}
	files := r.scope.current
	info, err := fs.Lstat(files, file)
	if err != nil {
		return r.classifyDeleted(ctx, s, file)
	}
	if info.IsDir() || r.selected.family("compat") && r.isReferenced(ctx, s, file) {
		return g, false
	}
	if info.Mode()&fs.ModeSymlink != 0 && role == dir.Unclaimed {
		return r.classifyLink(s, file)
	}
	if name := discover.OwnName(file); name != "" {
		return r.classifyOwn(file, name)
	}
	for _, alias := range r.aliases(s, file) {
		aliasRole, _ := s.current.Role(alias)
		if _, claimed := s.current.SubjectOf(alias); claimed && aliasRole != dir.Copy || r.isReferenced(ctx, s, alias) {
			return missed("use the real path in evctl.yaml and in references", "it is reached through a symbolic link, as %s", alias)
		}
	}
	switch {
	case role == dir.Skipped:
		return missed("replace it with a regular file in one of these formats", "%s", reason)
	case role == dir.Stray && discover.ContentOf(files, file) != discover.Other:
		kind := discover.KindOf(file, discover.Read(files, file))
		return gap{family: "compat", cause: reason, remedy: "rename the file", guessed: kind != discover.None && kind != discover.JSONSchema}, true
	case !r.inScope(file) || r.isSample(file):
		return g, false
	}
	if kind := r.coverage.current.Kind(file); kind != discover.None {
		cause := fmt.Sprintf("it is %s, and no path in the configuration covers it", kind)
		return gap{family: "compat", cause: cause, remedy: r.howToCover(file, kind), guessed: kind != discover.Declared}, true
	}
	if r.isOtherLanguage(s, file) {
		return missed("convert it to JSON Schema, Avro or Protobuf", "evctl cannot read %s files", path.Ext(file))
	}
	return g, false
}

// lacksGenerated reports whether the change edits a generator's source, and no version beside it.
func (r *run) lacksGenerated(s *sides, file string) bool {
	return r.scope.changed[file] && discover.IsSource(r.scope.current, file) && r.saysMore(file) && !r.scope.touches(func(other string) bool {
		role, _ := s.current.Role(other)
		return role == dir.Member && path.Dir(other) == path.Dir(file)
	})
}

// classifyDeleted finds a deleted schema that was neither a subject nor a part of one.
func (r *run) classifyDeleted(ctx context.Context, s *sides, file string) (g gap, isGap bool) {
	if s.base == nil || !r.inScope(file) || r.isSample(file) {
		return g, false
	}
	if role, _ := s.base.Role(file); role != dir.Unclaimed || r.coverage.moves[file] != "" {
		return g, false
	}
	kind := r.coverage.ancestor.Kind(file)
	if kind == discover.None || kind == discover.Declared {
		return g, false
	}
	dependents, _ := s.base.Dependents(ctx, file) // an error has ended the run already
	cause := fmt.Sprintf("the deleted file was %s, and no path in the configuration covered it", kind)
	return gap{family: "compat", cause: cause, remedy: "make sure that no consumer reads its events", guessed: true}, len(dependents) == 0
}

// howToCover returns the remedy for a schema that no path covers.
func (r *run) howToCover(file string, kind discover.Kind) string {
	file = r.relative(file)
	switch {
	case kind != discover.Declared && r.config.File == "":
		return "run evctl init"
	case kind == discover.Declared || kind == discover.JSONSchema || kind == discover.Avro:
		return fmt.Sprintf("add {path: %q, subject: %q} to schemas", config.Literal(file), discover.LegalName(discover.SubjectName(file)))
	}
	return fmt.Sprintf("add {path: %q} to schemas", config.Literal(file))
}

// inScope reports whether a file is below the folder of the configuration.
func (r *run) inScope(file string) bool {
	folder := path.Dir(r.config.File)
	return folder == "." || strings.HasPrefix(file, folder+"/")
}

// relative returns a file in scope as the configuration would name it.
func (r *run) relative(file string) string {
	return strings.TrimPrefix(file, path.Dir(r.config.File)+"/")
}

func (r *run) isSample(file string) bool { return matchesAny(r.config.Envelope.Events, file) }

func matchesAny(globs []string, file string) bool {
	return slices.ContainsFunc(globs, func(glob string) bool { return doublestar.MatchUnvalidated(glob, file) })
}

// isOtherLanguage reports whether a file is in a schema language that evctl does not
// read, at a place where a schema would be a subject.
func (r *run) isOtherLanguage(s *sides, file string) bool {
	ending := path.Ext(file)
	if !slices.Contains([]string{".xsd", ".thrift", ".fbs", ".capnp", ".avro", ".jsonc", ".json5", ".schema", ".jsonschema"}, strings.ToLower(ending)) {
		return false
	}
	return slices.ContainsFunc([]string{".json", ".yaml", ".avsc", ".proto"}, func(known string) bool {
		_, claimed := s.current.SubjectOf(strings.TrimSuffix(file, ending) + known)
		return claimed && (ending != ".avro" || discover.ContentOf(r.scope.current, file) == discover.Schema) // .avro is usually data
	})
}

// exclusion returns why a file need not be checked, or "".
func (r *run) exclusion(s *sides, file string) string {
	if layoutOf(r.config).Excludes(file) {
		return "listed under exclude"
	}
	if role, _ := s.current.Role(file); role != dir.Unclaimed {
		return ""
	}
	if folder := discover.ForeignFolder(r.relative(file)); folder != "" {
		return path.Base(folder) + " folders are not searched"
	}
	for folder := path.Dir(file); folder != path.Dir(r.config.File) && folder != "."; folder = path.Dir(folder) {
		for _, name := range discover.ConfigNames() {
			if _, err := fs.Lstat(r.scope.current, path.Join(folder, name)); err == nil {
				return folder + " has a configuration of its own"
			}
		}
	}
	return ""
}

// classifyOwn finds a file that is named like one of evctl's and is not read.
func (r *run) classifyOwn(file, name string) (g gap, isGap bool) {
	g = gap{family: "registry", cause: "evctl does not read it under this name or in this folder"}
	switch name {
	case "evctl.yaml":
		g.remedy = "keep one configuration, named evctl.yaml"
		isGap = file != r.config.File && (path.Dir(file) == path.Dir(r.config.File) || !slices.Contains(discover.ConfigNames(), path.Base(file)))
		isGap = isGap && !r.isOtherConfig(file)
	case "subject.yaml":
		g.remedy, isGap = "keep one subject.yaml, in the subject's folder of the embedded registry, or for other layouts in "+r.config.SubjectsDir()+"/SUBJECT", true
	case "contract.yaml":
		theirs := slices.ContainsFunc(r.config.Consumers, func(place string) bool { return strings.HasPrefix(file, place+"/") })
		g.family, g.remedy = "contract", "name it contract.yaml, and list it under contracts"
		isGap = !theirs && !matchesAny(r.config.Contracts, file) && service.Claims(discover.Read(r.scope.current, file))
	case discover.AcceptedFolder:
		g.remedy, isGap = "move it to "+accepted.Folder(r.config), path.Dir(file) != accepted.Folder(r.config)
	default:
		g.remedy, isGap = "name it "+name+", beside evctl.yaml", file != r.config.Exceptions.File && file != r.config.BaselineFile()
	}
	return g, isGap && r.inScope(file)
}

// isOtherConfig reports whether the run was told to use another configuration file,
// beside which the usual one is unread on purpose.
func (r *run) isOtherConfig(file string) bool {
	return r.config.File != "" && discover.OwnName(r.config.File) == "" && slices.Contains(discover.ConfigNames(), path.Base(file))
}

// isReferenced reports whether a subject that was checked refers to a file.
func (r *run) isReferenced(ctx context.Context, s *sides, file string) bool {
	c := r.coverage
	if c.referenced == nil {
		c.referenced = map[string]bool{}
		for _, name := range s.looksAt() {
			//lint:ignore SA1019 deprecated for users of the library, and kept for the gate
			for _, file := range s.current.AliasRefs(ctx, name) {
				c.referenced[file] = true
			}
			states, _ := s.current.States(ctx, name) // an error has ended the run already
			if s.current.InPlace(name) && len(states) > 0 {
				states = states[len(states)-1:]
			}
			for _, state := range states {
				for _, ref := range state.Refs {
					c.referenced[ref.File] = true
				}
			}
		}
	}
	return c.referenced[file]
}
