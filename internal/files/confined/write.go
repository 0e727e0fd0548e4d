package confined

import (
	"os"
	"path"
)

// WriteFile writes a file and creates its folders. It refuses the links that Open refuses.
func (d Dir) WriteFile(name string, text []byte) error {
	if _, _, err := d.resolve(name); err != nil {
		return err
	}
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return err
	}
	defer root.Close()
	if err := root.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	return root.WriteFile(name, text, 0o644)
}
