// Package startup measures what evctl costs before it does anything. The bare
// program does nothing but link what evctl links: it imports the same packages
// of others.
package startup

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

const module = "github.com/evctl/evctl"

// buildBare writes the bare program to a file.
func buildBare(bare string) error {
	imports, err := inModule("list", "-deps", "-f", `{{with .Module}}{{if .Main}}{{join $.Imports "\n"}}{{end}}{{end}}`, "./cmd/evctl")
	if err != nil {
		return err
	}
	source := bare + ".go"
	if err := os.WriteFile(source, program(strings.Fields(imports)), 0o600); err != nil {
		return err
	}
	_, err = inModule("build", "-ldflags=-s -w", "-o", bare, source)
	return err
}

// inModule runs go in evctl's own module, for the versions that it requires.
func inModule(args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = "../../.."
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as it is released
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, &stderr)
	}
	return string(out), nil
}

// program is the source of the bare program, given all that evctl imports.
func program(imports []string) []byte {
	slices.Sort(imports)
	var b bytes.Buffer
	fmt.Fprintln(&b, "package main")
	for _, path := range slices.Compact(imports) {
		host, _, _ := strings.Cut(path, "/")
		if strings.Contains(host, ".") && path != module && !strings.HasPrefix(path, module+"/") {
			fmt.Fprintf(&b, "import _ %q\n", path)
		}
	}
	fmt.Fprintln(&b, "func main() {}")
	return b.Bytes()
}
