package jvm_test

import (
	"archive/zip"
	"cmp"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"
)

// A fixture is the repository of an archive, beside the stand-ins of the frameworks.
type fixture struct {
	root     string
	scratch  string            // holds the stand-ins, and the compiler's output
	sources  []string          // absolute
	standIns []string          // absolute
	outputs  map[string]string // by package: the folder of its classes; empty for the jar
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t testing.TB, name string, text []byte) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(name), 0o755))
	must(t, os.WriteFile(name, text, 0o644))
}

func read(t testing.TB, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(name)
	must(t, err)
	return text
}

// unpack writes an archive. Each source gets its package and the imports on its first line.
// The archive's comment may add stand-ins, in the form of testdata/framework.txt, or replace some.
func unpack(t testing.TB, name string) *fixture {
	f := &fixture{root: t.TempDir(), scratch: t.TempDir(), outputs: map[string]string{}}
	archive, err := txtar.ParseFile(filepath.Join("testdata", name))
	must(t, err)
	imports := f.writeStandIns(t, string(read(t, "testdata/framework.txt"))+string(archive.Comment))
	layout := regexp.MustCompile(`^(?:jar|(.*)/src/main/(java|kotlin))/(.*)/\w+\.(?:java|kt)$`)
	for _, file := range archive.Files {
		target := filepath.Join(f.root, file.Name)
		m := layout.FindStringSubmatch(file.Name)
		if m == nil {
			write(t, target, file.Data)
			continue
		}
		module, language, pkg := m[1], m[2], m[3]
		head := imports + "import java.util.List; import java.util.concurrent.*; "
		if language == "kotlin" {
			pkg, head = "com/acme/"+pkg, imports
		}
		f.outputs[pkg] = path.Join(module, "build/classes", language, "main")
		if _, err := os.Stat(filepath.Join(f.root, module, "pom.xml")); err == nil {
			f.outputs[pkg] = path.Join(module, "target/classes")
		}
		if module == "" {
			f.outputs[pkg], target = "", filepath.Join(f.scratch, file.Name)
		}
		write(t, target, []byte("package "+strings.ReplaceAll(pkg, "/", ".")+"; "+head+string(file.Data)))
		f.sources = append(f.sources, target)
	}
	return f
}

// writeStandIns returns the imports of the fixtures. The last declaration of a type counts.
func (f *fixture) writeStandIns(t testing.TB, declarations string) (imports string) {
	declaration := regexp.MustCompile(`(?m)^(\+?)([\w.]+) ((?:abstract |final )?(@?)(?:class|interface|enum|record) (\w+).*})$`)
	for _, m := range declaration.FindAllStringSubmatch(declarations, -1) {
		pkg, name, modifiers := m[2], m[5], "public "
		if line := "import " + pkg + "." + name + "; "; m[1] == "+" && !strings.Contains(imports, line) {
			imports += line
		}
		if m[4] == "@" {
			modifiers += "@java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) "
		}
		file := filepath.Join(f.scratch, "framework", strings.ReplaceAll(pkg, ".", "/"), name+".java")
		write(t, file, []byte("package "+pkg+"; "+modifiers+m[3]))
		if !slices.Contains(f.standIns, file) {
			f.standIns = append(f.standIns, file)
		}
	}
	return imports
}

// compile runs a compiler once, and moves its classes into their modules and lib/bus.jar.
func (f *fixture) compile(t testing.TB, compiler ...string) {
	out := filepath.Join(f.scratch, "out")
	args := append(append(compiler[1:], "-d", out), append(f.standIns, f.sources...)...)
	if said, err := exec.Command(compiler[0], args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", compiler[0], err, said)
	}
	var packed strings.Builder
	jar := zip.NewWriter(&packed)
	must(t, fs.WalkDir(os.DirFS(out), ".", func(name string, d fs.DirEntry, err error) error {
		folder, isOwn := f.outputs[path.Dir(name)]
		switch {
		case err != nil || d.IsDir() || !isOwn:
		case folder != "":
			write(t, filepath.Join(f.root, folder, name), read(t, filepath.Join(out, name)))
		default:
			entry, err := jar.Create(name)
			must(t, err)
			_, err = entry.Write(read(t, filepath.Join(out, name)))
			must(t, err)
		}
		return err
	}))
	must(t, jar.Close())
	write(t, filepath.Join(f.root, "lib/bus.jar"), []byte(packed.String()))
}

// compileArchive returns the root of a compiled archive of testdata. Its sources are Kotlin if its name begins with kotlin.
func compileArchive(t testing.TB, archive string) string {
	if strings.HasPrefix(archive, "kotlin") {
		return compileKotlin(t, archive)
	}
	return compileJava(t, archive)
}

func compileJava(t testing.TB, archive string) string {
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip("needs javac 17 or newer")
	}
	f := unpack(t, archive)
	f.compile(t, "javac", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-proc:none")
	return f.root
}

func compileKotlin(t testing.TB, archive string) string {
	cache, _ := os.UserCacheDir() // without one, nothing is found
	jars := cmp.Or(os.Getenv("EVCTL_TEST_KOTLIN"), filepath.Join(cache, "evctl-ci", "kotlin"))
	library, _ := filepath.Glob(filepath.Join(jars, "kotlin-stdlib-[0-9]*.jar"))
	if _, err := exec.LookPath("java"); err != nil || library == nil {
		t.Skipf("needs java, and the jars of the Kotlin compiler in %s or EVCTL_TEST_KOTLIN; .ci/run installs them", jars)
	}
	f := unpack(t, archive)
	f.compile(t, "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", filepath.Join(jars, "*"),
		"org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", "-nowarn", "-no-stdlib", "-no-reflect", "-cp", library[0])
	return f.root
}

// clone copies one module of a compiled repository, or all of it, and keeps its classes fresh.
func clone(t testing.TB, root, module string) string {
	copied := t.TempDir()
	must(t, os.CopyFS(copied, os.DirFS(filepath.Join(root, module))))
	past := time.Now().Add(-time.Hour)
	must(t, filepath.WalkDir(copied, func(name string, _ fs.DirEntry, err error) error {
		return cmp.Or(err, os.Chtimes(name, past, past))
	}))
	return copied
}
