package discover

import (
	"io/fs"
	"path"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// Buf is what the buf configuration in one folder says. Paths are from the root.
type Buf struct {
	Roots    []string // module folders, from which imports count
	Excludes []string
}

// ReadBuf reads buf.yaml (v1beta1, v1, v2) and buf.work.yaml of a folder. Files that
// are missing or invalid say nothing: buf reports them.
func ReadBuf(fsys fs.FS, folder string) Buf {
	var b Buf
	paths := func(list yamldoc.Node) (out []string) {
		for _, item := range list.Items() {
			out = append(out, path.Join(folder, item.Text()))
		}
		return out
	}
	if module := readYAML(fsys, path.Join(folder, "buf.yaml")); module.Exists() {
		b.Roots, b.Excludes = paths(module.Get("build", "roots")), paths(module.Get("build", "excludes"))
		for _, m := range module.Get("modules").Items() {
			b.Roots = append(b.Roots, path.Join(folder, m.Get("path").Text()))
			b.Excludes = append(b.Excludes, paths(m.Get("excludes"))...)
		}
		if len(b.Roots) == 0 {
			b.Roots = []string{folder}
		}
	}
	b.Roots = append(b.Roots, paths(readYAML(fsys, path.Join(folder, "buf.work.yaml")).Get("directories"))...)
	return b
}

func readYAML(fsys fs.FS, file string) yamldoc.Node {
	doc, err := yamldoc.Parse(file, Read(fsys, file))
	if err != nil {
		return yamldoc.Node{}
	}
	return doc.Root()
}
