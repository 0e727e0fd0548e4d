package dist

import (
	"archive/zip"
	"debug/buildinfo"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

const noticesFile = "THIRD-PARTY-NOTICES.txt"

// checkNotices compares the notices with the linker's own list of the modules in the binary.
func checkNotices(t *testing.T, notices, binary string) {
	t.Helper()
	build, err := buildinfo.ReadFile(binary)
	if err != nil || len(build.Deps) == 0 {
		t.Fatalf("%s lists no module: %v", binary, err)
	}
	wanted := []string{
		"The Go standard library: LICENSE",
		"PostgreSQL Database Management System",
		read(t, "../../../third_party/sqlparser/NOTICE.md"),
		read(t, "../../../third_party/protobuf/NOTICE.md"),
		read(t, "../../../internal/schema/metaschema/NOTICE.md"),
	}
	for _, module := range build.Deps {
		wanted = append(wanted, module.Path+" "+module.Version+": ")
	}
	for _, want := range wanted {
		if !strings.Contains(notices, want) {
			t.Errorf("the notices lack %.100q", want)
		}
	}
}

// checkPackagedNotices reads the notices of all files but the image, which [checkImage] unpacks.
func checkPackagedNotices(t *testing.T, dist string) {
	dir := t.TempDir()
	stem := filepath.Join(dist, name)
	run(t, 0, nil, "tar", "-C", dir, "-xzf", stem+".tar.gz")
	run(t, 0, nil, "tar", "-C", dir, "-xzf", stem+".npm.tgz")
	run(t, 0, nil, "dpkg-deb", "--extract", stem+".deb", dir)
	notices := read(t, filepath.Join(dir, name, noticesFile))
	checkNotices(t, notices, filepath.Join(dir, name, "evctl"))

	for kind, folder := range map[string]string{"npm": "package", "Debian": "usr/share/doc/evctl"} {
		if read(t, filepath.Join(dir, folder, noticesFile)) != notices {
			t.Errorf("the %s package lacks the archive's notices", kind)
		}
	}
	wheel, err := zip.OpenReader(filepath.Join(dist, wheelIn(t, dist)))
	if err != nil {
		t.Fatal(err)
	}
	defer wheel.Close()
	text, err := fs.ReadFile(wheel, "evctl-1.2.3.dist-info/"+noticesFile)
	if string(text) != notices {
		t.Errorf("the wheel lacks the archive's notices: %v", err)
	}
}

func TestLinkedModuleNeedsALicence(t *testing.T) {
	notices := filepath.Join(t.TempDir(), "notices")
	run(t, 0, nil, "go", "-C", "../../../packaging", "build", "-o", notices, "./notices")
	t.Chdir(t.TempDir())
	write(t, "go.mod", "module example.com/app\ngo 1.26\nrequire example.com/lib v1.0.0\nreplace example.com/lib => ./lib\n")
	write(t, "main.go", "package main\n")
	write(t, "main_windows.go", "package main\nimport _ \"example.com/lib\"\n")
	write(t, "lib/go.mod", "module example.com/lib\n")
	write(t, "lib/license.go", "package lib\n")
	write(t, "lib/NOTICE", "The credits.")
	write(t, "lib/part/LICENSE", "The terms of a part.")

	run(t, 0, []string{"GOOS=linux"}, notices, ".")
	windows := []string{"GOOS=windows"}
	out := run(t, 1, windows, notices, ".")
	if !strings.Contains(out, "example.com/lib v1.0.0: no licence file") {
		t.Errorf("the error does not name the module: %s", out)
	}

	write(t, "lib/LICENCE.md", "The terms of the module.")
	out = run(t, 0, windows, notices, ".")
	for _, want := range []string{"The credits.", "The terms of a part.", "The terms of the module."} {
		if !strings.Contains(out, want) {
			t.Errorf("the notices lack %q", want)
		}
	}
}
