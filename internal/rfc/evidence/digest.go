package evidence

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

const digestPrefix = "sha256:"

// Digest identifies the code below dir, as File.Source holds it. It misses configuration,
// so it decides only for a file without a [State]. Stored evidence depends on which files count.
func Digest(fsys fs.FS, dir string) (string, error) {
	var lines []string
	err := fs.WalkDir(fsys, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == dir {
			return err
		}
		if entry.IsDir() && isSkipped(entry.Name()) {
			return fs.SkipDir
		}
		relative := name
		if dir != "." {
			relative = strings.TrimPrefix(name, dir+"/")
		}
		if !entry.Type().IsRegular() || !isSource(relative) {
			return nil
		}
		text, err := fs.ReadFile(fsys, name)
		lines = append(lines, fmt.Sprintf("%s\x00%x\n", relative, sha256.Sum256(normalised(text))))
		return err
	})
	if err != nil {
		return "", err
	}
	if len(lines) == 0 {
		return "", errors.New("the folder has no source files")
	}
	slices.Sort(lines)
	return fmt.Sprintf("%s%x", digestPrefix, sha256.Sum256([]byte(strings.Join(lines, "")))), nil
}

// normalised drops what differs between checkouts: a byte order mark, and the carriage returns of line ends.
func normalised(text []byte) []byte {
	return bytes.ReplaceAll(bytes.TrimPrefix(text, []byte("\ufeff")), []byte("\r\n"), []byte("\n"))
}

// isSkipped names the folders that tools fill, and that a commit usually lacks.
func isSkipped(folder string) bool {
	switch folder {
	case "vendor", "node_modules", "venv", "target", "build", "dist", "obj", "coverage", "htmlcov":
		return true
	}
	return strings.HasPrefix(folder, ".")
}

// isSource goes by name, so that binaries, reports and evidence files do not count.
func isSource(name string) bool {
	base := strings.ToLower(path.Base(name))
	switch path.Ext(base) {
	case ".go", ".sql", ".proto", ".avsc", ".java", ".kt", ".scala", ".clj", ".cs", ".fs", ".py", ".rb", ".php", ".rs",
		".js", ".mjs", ".cjs", ".ts", ".ex", ".exs", ".erl", ".c", ".cc", ".cpp", ".h", ".swift":
		return !strings.HasPrefix(base, ".")
	}
	return base == "go.mod"
}
