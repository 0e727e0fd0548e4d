package adopt

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/registry/dir"
)

func TestLayouts(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/layouts.txtar")
	if err != nil {
		t.Fatal(err)
	}
	var files []txtar.File
	for _, f := range archive.Files {
		name, file, _ := strings.Cut(f.Name, "/")
		if file != "want" {
			files = append(files, txtar.File{Name: file, Data: f.Data})
			continue
		}
		t.Run(name, func(t *testing.T) {
			if got := layoutOf(t, files); got != string(f.Data) {
				t.Errorf("got\n%swant\n%s", got, f.Data)
			}
		})
		files = nil
	}
}

// layoutOf commits the files, and describes what init makes of them.
func layoutOf(t *testing.T, files []txtar.File) string {
	root := repository(t)
	commit := func() {
		run(t, root, "git", "add", "-A")
		run(t, root, "git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-qm", "a")
	}
	for _, f := range files {
		file, later := strings.CutPrefix(f.Name, "(later)/")
		if later {
			commit()
		}
		write(t, root, file, string(f.Data))
	}
	commit()
	layout := look(t, root).schemas.layout
	var b strings.Builder
	for _, p := range layout.Patterns {
		fmt.Fprintln(&b, strings.TrimSpace(p.Path+" as "+p.Subject))
	}
	for _, glob := range layout.Exclude {
		fmt.Fprintf(&b, "exclude %s\n", glob)
	}
	registry, err := dir.Open(os.DirFS(root), layout)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range registry.Subjects() {
		versions, _ := registry.Versions(t.Context(), name)
		b.WriteString("  " + name + ":")
		for _, v := range versions {
			b.WriteString(" " + v.File)
		}
		b.WriteString("\n")
	}
	return b.String()
}
