package change

import (
	"bytes"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry"
)

// TouchesSchemas reports whether the change holds a file that could matter to a registry.
func (c *Change) TouchesSchemas() bool {
	return c.Touches(func(file string) bool { return path.Base(file) == "evctl.lock" || c.CouldBeSchema(file) })
}

// CouldBeSchema reports whether a pattern or a reference could make a file a schema.
func (c *Change) CouldBeSchema(file string) bool {
	_, known := schemafile.FormatOf(file)
	switch ending := path.Ext(file); {
	case known || discover.NamesVersion(file):
		return true
	case ending == ".go" || discover.IsDocumentation(file):
		return false
	case ending == "" || ending == ".schema":
		return true
	}
	return slices.ContainsFunc([]fs.FS{c.Head.Files, c.Ancestor.Files}, func(side fs.FS) bool {
		raw := bytes.TrimLeft(discover.Read(side, file), "\xef\xbb\xbf \t\r\n")
		return bytes.HasPrefix(raw, []byte("{")) || schemafile.DeclaresJSONSchema(file, raw)
	})
}

// AltersSchema reports whether a file changed in more than comments and spacing.
func (c *Change) AltersSchema(file string) bool {
	var texts [2]evctl.Schema
	for i, side := range []fs.FS{c.Ancestor.Files, c.Head.Files} {
		raw := discover.Read(side, file)
		var err error
		if texts[i].Format, texts[i].Text, err = schemafile.Decode(file, raw); err != nil || raw == nil {
			return true
		}
	}
	return !registry.Same(&texts[0], &texts[1])
}

// Aliases returns the other paths by which symbolic links lead to a file, sorted.
func (c *Change) Aliases(file string) (aliases []string) {
	for link, target := range c.links() {
		if rest, ok := strings.CutPrefix(file+"/", target+"/"); ok {
			aliases = append(aliases, path.Join(link, rest))
		}
	}
	slices.Sort(aliases)
	return aliases
}

func (c *Change) findLinks() map[string]string {
	candidates := slices.Collect(maps.Keys(c.Paths))
	if tree, ok := c.Base.Files.(git.Files); ok {
		candidates = append(candidates, tree.Links()...)
	}
	links := map[string]string{}
	for _, link := range candidates {
		if target, ok := discover.LinkTarget(c.Head.Files, link); ok {
			links[link] = target
		}
	}
	return links
}
