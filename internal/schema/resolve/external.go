package resolve

import (
	"errors"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text/suggest"
)

// An External is an import, a named type or a URL that no file of the repository supplies.
type External struct {
	Format evctl.Format
	Name   string
	Origin string // an entry of Config.External that would cover the name
	Listed bool   // Config.External covers the name
	File   string // the target, if it lies in a submodule whose files are absent
	Import string // of a Protobuf type: the admitted import that may declare it
	// MayBeTypo means that the name looks local, and that no entry has the whole name.
	MayBeTypo bool
}

// maxTypo is the number of edits within which a name counts as a misspelling of a local one.
const maxTypo = 2

// admit makes an unresolved name opaque if the scope allows that. The caller sets e.Name, and
// e.MayBeTypo if the name's place suggests a local target. cause is why the name does not resolve.
// origin is the entry that the configuration lacks, or "" if none would help.
func (c *closure) admit(e External, cause error) (origin string, admitted bool) {
	name := e.Name
	if absent, ok := errors.AsType[*discover.SubmoduleError](cause); ok {
		return "", c.admitSubmodule(name, absent)
	}
	r, format := c.resolver, c.schema.Format
	if c.scope.Admits == nil || len(c.Opaque) >= MaxRefs {
		return "", false
	}
	local := r.localNames(format)
	if local[name] {
		return "", false
	}
	e.Format, e.Origin = format, originOf(name, local)
	e.Listed = r.lists(name)
	e.MayBeTypo = !slices.Contains(r.External, name) && (e.MayBeTypo || resembles(name, local))
	if e.MayBeTypo {
		e.Origin = name
	}
	if !c.offer(e) {
		return e.Origin, false
	}
	return "", true
}

// admitSubmodule is admit for a name whose path leads into a submodule. The origin is the submodule's folder.
func (c *closure) admitSubmodule(name string, absent *discover.SubmoduleError) (admitted bool) {
	e := External{Format: c.schema.Format, Name: name, Origin: absent.Folder, File: absent.File}
	e.Listed = c.resolver.lists(absent.File)
	return c.offer(e)
}

// admitAbsentFolder is admit for a name whose path leads into a folder that the repository lacks.
// The origin is that folder.
func (c *closure) admitAbsentFolder(name, file string) (origin string, admitted bool) {
	e := External{Format: c.schema.Format, Name: name, Origin: path.Dir(file), Listed: c.resolver.lists(file)}
	e.MayBeTypo = !e.Listed
	if c.scope.Admits == nil {
		return "", false
	}
	return e.Origin, c.offer(e)
}

// offer makes a name opaque if the scope admits it.
func (c *closure) offer(e External) (admitted bool) {
	if c.scope.Admits == nil || len(c.Opaque) >= MaxRefs || !c.scope.Admits(e) {
		return false
	}
	c.addOpaque(e.Name)
	return true
}

// lists reports whether an entry of Config.External covers a name or a path.
func (r *Resolver) lists(name string) bool {
	return slices.ContainsFunc(r.External, func(entry string) bool { return covers(entry, name) })
}

func (c *closure) addOpaque(name string) {
	if at, found := slices.BinarySearch(c.Opaque, name); !found {
		c.Opaque = slices.Insert(c.Opaque, at, name)
	}
}

// Supplies reports whether any file has an import path, or declares an Avro name or an $id.
func (r *Resolver) Supplies(format evctl.Format, name string) bool {
	return r.localNames(format)[name]
}

// localNames returns every name by which a reference could mean a file of the repository.
func (r *Resolver) localNames(format evctl.Format) map[string]bool {
	if r.names[format] != nil {
		return r.names[format]
	}
	names := map[string]bool{}
	r.names[format] = names
	if format == evctl.Protobuf {
		for _, file := range slices.Concat(slices.Collect(maps.Values(r.protosByBase()))...) {
			for suffix, more := file, true; more; _, suffix, more = strings.Cut(suffix, "/") {
				names[suffix] = true
			}
		}
		return names
	}
	for _, key := range []indexKey{{format, "", format}, {format, "", evctl.JSON}, {format, ".", format}} {
		for name := range r.indexed(key) {
			names[name] = true
		}
	}
	return names
}

// separator returns what divides the elements of a path, a URN or a type name.
func separator(name string) string {
	switch {
	case strings.Contains(name, "/") || IsProto(name):
		return "/"
	case strings.Contains(name, ":"):
		return ":"
	}
	return "."
}

// split returns the folder or namespace of a name, and its last element.
func split(name string) (parent, last string) {
	at := strings.LastIndex(name, separator(name))
	return name[:max(at, 0)], name[at+1:]
}

// covers reports whether a name starts with the whole elements of an entry.
func covers(entry, name string) bool {
	end := separator(name)
	return strings.HasPrefix(name+end, strings.TrimSuffix(entry, end)+end)
}

// resembles reports whether a name is unqualified, has the parent of a local name, or
// misspells that parent.
func resembles(name string, local map[string]bool) bool {
	parent, last := split(name)
	for other := range local {
		otherParent, otherLast := split(other)
		misspelt := last == otherLast && suggest.Distance(parent, otherParent) <= maxTypo
		if parent == otherParent || misspelt {
			return true
		}
	}
	return parent == ""
}

// originOf returns the host of a URL unless local schemas use that host, and otherwise the name's parent.
func originOf(name string, local map[string]bool) string {
	parent, _ := split(name)
	address, err := url.Parse(name)
	if err != nil || address.Host == "" {
		return parent
	}
	host := (&url.URL{Scheme: address.Scheme, User: address.User, Host: address.Host}).String()
	for other := range local {
		if covers(host, other) {
			return parent
		}
	}
	return host
}
