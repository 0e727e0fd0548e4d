package load

import (
	"cmp"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/evctl/evctl/internal/files/confined"
)

func (c Config) root() string { return cmp.Or(c.Root, c.Dir) }

// readSource reads a Go file, and refuses a symbolic link that leads out of the repository.
// The files of the toolchain and of the module cache are read wherever they are.
func (k *checker) readSource(u *unit, name string) ([]byte, error) {
	text, err := k.config.read(name)
	if leavesRepository := confined.Refused(err); !leavesRepository {
		return text, err
	}
	if !u.isEditable() {
		return os.ReadFile(name)
	}
	return nil, scanner.ErrorList{{Pos: token.Position{Filename: name}, Msg: err.Error()}}
}

// checkModuleFiles refuses a module file that is a symbolic link out of the repository.
// The go command would follow the link, and could quote the foreign file in an error.
func (c Config) checkModuleFiles() (err error) {
	workspaceFiles := []string{"go.work", "go.work.sum"}
	names := append(workspaceFiles, "go.mod", "go.sum", "vendor/modules.txt")
	for dir := c.Dir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for _, name := range names {
			err = cmp.Or(err, confined.Check(c.root(), filepath.Join(dir, name)))
		}
		if _, readErr := c.read(filepath.Join(dir, "go.mod")); readErr == nil {
			names = workspaceFiles // above the module, only a workspace counts
		}
	}
	return err
}

// checkOtherModules refuses any go.mod or go.sum in the repository that is a symbolic link out of it.
// A workspace or a replace directive may lead the go command to any of these files.
func (c Config) checkOtherModules() error {
	return fs.WalkDir(confined.Dir(c.root()), ".", func(name string, _ fs.DirEntry, _ error) error { // an unreadable folder is passed over
		if base := filepath.Base(name); base != "go.mod" && base != "go.sum" {
			return nil
		}
		return confined.Check(c.root(), filepath.Join(c.root(), name))
	})
}
