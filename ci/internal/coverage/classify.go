package coverage

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// classify returns the gap that a file is, unless it was checked or is no contract.
func (c *classifier) classify(ctx context.Context, file string) (g check.Gap, isGap bool) {
	missed := func(remedy, cause string, args ...any) (check.Gap, bool) {
		return check.Gap{Family: "compat", Cause: fmt.Sprintf(cause, args...), Remedy: remedy}, true
	}
	if slices.Contains(c.Change.Submodules, file) {
		return c.classifySubmodule(ctx, file)
	}
	role, reason := c.Registries.Head.Role(file)
	if role == dir.Copy && c.lacksGenerated(file) {
		return missed("run jsonschema-tools materialize", "versions are generated from it, and none changed with it")
	}
	if role == dir.Member || role == dir.Copy || path.Ext(file) == ".go" || discover.IsDocumentation(file) {
		return g, false
	}
	files := c.Change.Head.Files
	info, err := fs.Lstat(files, file)
	if err != nil {
		return g, false
	}
	if info.IsDir() || c.Scope.Rules.Family("compat") && c.isReferenced(ctx, file) {
		return g, false
	}
	if info.Mode()&fs.ModeSymlink != 0 && role == dir.Unclaimed {
		return c.classifyLink(file)
	}
	if name := discover.OwnName(file); name != "" {
		return c.classifyOwn(file, name)
	}
	for _, alias := range c.Aliases(file) {
		aliasRole, _ := c.Registries.Head.Role(alias)
		if _, claimed := c.Registries.Head.SubjectOf(alias); claimed && aliasRole != dir.Copy || c.isReferenced(ctx, alias) {
			return missed("use the real path in evctl.yaml and in references", "it is reached through a symbolic link, as %s", alias)
		}
	}
	switch {
	case role == dir.Skipped:
		return missed("replace it with a regular file in one of these formats", "%s", reason)
	case role == dir.Stray && discover.ContentOf(files, file) != discover.Other:
		return missed("rename the file", "%s", reason)
	case !c.inScope(file) || c.isSample(file) || discover.IsHelmSchema(files, file):
		return g, false
	}
	if kind, isAside := c.head.Inspect(file); isAside && role == dir.Unclaimed && !c.Registries.Layout.Excludes(file) && discover.ForeignFolder(c.relative(file)) == "" {
		if c.mayEditPastSubject(file) {
			return missed("run git fetch --unshallow", "the shallow clone cannot tell whether it was published as an event")
		}
		if c.Change.Paths[file] { // nobody has excluded the file, so each edit shows the guess
			c.aside = append(c.aside, "excluded: "+file+" (test folders and OpenAPI parts are not searched; if it is an event, list it under schemas)")
		}
		return g, false
	} else if kind == discover.Declared || kind != discover.None && !isAside {
		return missed("list it under schemas", "it is %s in a place that is not searched", kind)
	}
	if c.isOtherLanguage(file) {
		return missed("convert it to JSON Schema, Avro or Protobuf", "evctl cannot read %s files", path.Ext(file))
	}
	return g, false
}

// mayEditPastSubject reports whether a pull request alters an existing schema without the
// history that keeps a published subject in the search.
func (c *classifier) mayEditPastSubject(file string) bool {
	lacksHistory := !c.Change.Staged && c.Change.HasBase() && c.Change.Repo.IsShallow()
	return lacksHistory && c.Change.Paths[file] && len(discover.Read(c.Change.Base.Files, file)) > 0 && c.Change.AltersSchema(file)
}

// lacksGenerated reports whether the change edits a generator's source, and no version beside it.
func (c *classifier) lacksGenerated(file string) bool {
	return c.Change.Paths[file] && discover.IsSource(c.Change.Head.Files, file) && c.Change.AltersSchema(file) && !c.Change.Touches(func(other string) bool {
		role, _ := c.Registries.Head.Role(other)
		return role == dir.Member && path.Dir(other) == path.Dir(file)
	})
}

// inScope reports whether a file is below the folder of the configuration.
func (c *classifier) inScope(file string) bool {
	folder := c.Policy.Config.Dir()
	return folder == "." || strings.HasPrefix(file, folder+"/")
}

// relative returns a file in scope as the configuration would name it.
func (c *classifier) relative(file string) string {
	return strings.TrimPrefix(file, c.Policy.Config.Dir()+"/")
}

func (c *classifier) isSample(file string) bool {
	return change.MatchesAny(c.Policy.Config.Envelope.Events, file)
}

// isOtherLanguage reports whether a file is in a schema language that evctl does not
// read, at a place where a schema would be a subject.
func (c *classifier) isOtherLanguage(file string) bool {
	ending := path.Ext(file)
	if !slices.Contains([]string{".xsd", ".thrift", ".fbs", ".capnp", ".avro", ".jsonc", ".json5", ".schema", ".jsonschema"}, strings.ToLower(ending)) {
		return false
	}
	return slices.ContainsFunc([]string{".json", ".yaml", ".avsc", ".proto"}, func(known string) bool {
		_, claimed := c.Registries.Head.SubjectOf(strings.TrimSuffix(file, ending) + known)
		return claimed && (ending != ".avro" || discover.ContentOf(c.Change.Head.Files, file) == discover.Schema) // .avro is usually data
	})
}

// exclusion returns why a file need not be checked, or "".
func (c *classifier) exclusion(file string) string {
	if (dir.Layout{Exclude: c.Policy.Config.Upstream}).Excludes(file) {
		return "listed under upstream"
	} else if c.Registries.Layout.Excludes(file) {
		return "listed under exclude"
	}
	if role, _ := c.Registries.Head.Role(file); role != dir.Unclaimed {
		return ""
	}
	if discover.TestFolder(c.relative(file)) != "" && discover.OwnName(file) == "" {
		return "test folders are not searched"
	}
	foreign := discover.ForeignFolder(c.relative(file))
	isSearched := foreign == "" || discover.IsMainPackage(foreign)
	if !isSearched {
		return path.Base(foreign) + " folders are not searched"
	}
	for folder := path.Dir(file); folder != c.Policy.Config.Dir() && folder != "."; folder = path.Dir(folder) {
		for _, name := range discover.ConfigNames() {
			if _, err := fs.Lstat(c.Change.Head.Files, path.Join(folder, name)); err == nil {
				return folder + " has a configuration of its own"
			}
		}
	}
	return ""
}

// classifyOwn finds a file that is named like one of evctl's and is not read.
func (c *classifier) classifyOwn(file, name string) (g check.Gap, isGap bool) {
	g = check.Gap{Family: "registry", Cause: "evctl does not read it under this name or in this folder"}
	switch name {
	case "evctl.yaml":
		g.Remedy = "keep one configuration, named evctl.yaml"
		isGap = file != c.Policy.Config.File && (path.Dir(file) == c.Policy.Config.Dir() || !slices.Contains(discover.ConfigNames(), path.Base(file)))
		isGap = isGap && !c.isOtherConfig(file)
	case "subject.yaml":
		g.Remedy = "keep one subject.yaml, in the subject's folder below registry.dir, or for other layouts in " + c.Policy.Config.SubjectsDir() + "/SUBJECT"
		isGap = c.Policy.SubjectSettings == policy.HeadSide // the base branch's policy may give the subject another name
	case "contract.yaml":
		theirs := slices.ContainsFunc(c.Policy.Config.Consumers, func(place string) bool { return strings.HasPrefix(file, place+"/") })
		g.Family, g.Remedy = "contract", "name it contract.yaml, and list it under contracts"
		isGap = !theirs && !change.MatchesAny(c.Policy.Config.Contracts, file) && service.Claims(discover.Read(c.Change.Head.Files, file))
	case discover.AcceptedFolder:
		g.Remedy = "move it to " + accepted.Folder(c.Policy.Config)
		isGap = path.Dir(file) != accepted.Folder(c.Policy.Config)
	default:
		g.Remedy = "name it " + name + ", beside evctl.yaml"
		isGap = file != c.Policy.Config.Exceptions.File && file != c.Policy.Config.BaselineFile()
	}
	return g, isGap && c.inScope(file)
}

// isOtherConfig reports whether the run was told to use another configuration file,
// beside which the usual one is unread on purpose.
func (c *classifier) isOtherConfig(file string) bool {
	return c.Policy.Config.File != "" && discover.OwnName(c.Policy.Config.File) == "" && slices.Contains(discover.ConfigNames(), path.Base(file))
}

// isReferenced reports whether a subject that was checked refers to a file.
func (c *classifier) isReferenced(ctx context.Context, file string) bool {
	if c.referenced == nil {
		c.referenced = map[string]bool{}
		for _, name := range c.Subjects() {
			//lint:ignore SA1019 deprecated for users of the library, and kept for the gate
			for _, file := range c.Registries.Head.AliasRefs(ctx, name) {
				c.referenced[file] = true
			}
			states, _ := c.Registries.Head.States(ctx, name) // an error has ended the run already
			if c.Registries.Head.InPlace(name) && len(states) > 0 {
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
