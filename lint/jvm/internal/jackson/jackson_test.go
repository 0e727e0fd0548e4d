package jackson_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

const imports = `import com.fasterxml.jackson.annotation.*; import com.fasterxml.jackson.databind.*;
import com.fasterxml.jackson.databind.annotation.*; import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule; import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule; import java.math.*; import java.time.*; import java.util.*;
`

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// jars returns the class path of the jars that .ci/run installs under a name.
func jars(t *testing.T, name string) string {
	cache, _ := os.UserCacheDir() // without one, nothing is found
	variable := "EVCTL_TEST_" + strings.ToUpper(name)
	folder := cmp.Or(os.Getenv(variable), filepath.Join(cache, "evctl-ci", name))
	found, _ := filepath.Glob(filepath.Join(folder, "*.jar"))
	if _, err := exec.LookPath("javac"); err != nil || found == nil {
		t.Skipf("needs javac, and the jars of %s in %s or %s; .ci/run installs them", name, folder, variable)
	}
	return strings.Join(found, string(filepath.ListSeparator))
}

// A build is a repository in memory with one module for each package, and a folder for the compilers.
type build struct {
	files        fstest.MapFS
	scratch, out string
	classPath    string
	java, kotlin []string
}

func newBuild(t *testing.T) *build {
	b := &build{files: fstest.MapFS{}, classPath: jars(t, "jackson"), scratch: t.TempDir()}
	b.out = filepath.Join(b.scratch, "out")
	b.classPath += string(filepath.ListSeparator) + b.out
	return b
}

// add adds a source or a resource to the module of a package.
func (b *build) add(t *testing.T, pkg, name string, text []byte) {
	b.files[pkg+"/pom.xml"] = &fstest.MapFile{Data: []byte("<project><artifactId>" + pkg + "</artifactId></project>")}
	if !project.IsSource(name) {
		b.files[path.Join(pkg, "src/main/resources", name)] = &fstest.MapFile{Data: text}
		return
	}
	text = append([]byte("package "+strings.ReplaceAll(pkg, "/", ".")+"; "+imports), text...)
	b.files[path.Join(pkg, "src/main/java", pkg, name)] = &fstest.MapFile{Data: text}
	file := filepath.Join(b.scratch, pkg, name)
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(t, os.WriteFile(file, text, 0o644))
	if path.Ext(name) == ".kt" {
		b.kotlin = append(b.kotlin, file)
	} else {
		b.java = append(b.java, file)
	}
}

func run(t *testing.T, command ...string) string {
	var said strings.Builder
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command[0], err, &said)
	}
	return string(out)
}

func java(t *testing.T, classPath string, arguments ...string) string {
	return run(t, append([]string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath}, arguments...)...)
}

// compile returns the index of the classes, and the classes by name.
func (b *build) compile(t *testing.T) (*jackson.Index, map[string]*project.Class) {
	if b.kotlin != nil {
		compiler := []string{"org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", "-nowarn", "-no-stdlib", "-no-reflect", "-cp", b.classPath, "-d", b.out}
		java(t, jars(t, "kotlin"), append(compiler, b.kotlin...)...)
	}
	run(t, append([]string{"javac", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-cp", b.classPath, "-d", b.out}, b.java...)...)
	must(t, fs.WalkDir(os.DirFS(b.out), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !strings.HasPrefix(name, "org/") { // a stand-in is not read, like a jar
			class := &fstest.MapFile{}
			class.Data, err = os.ReadFile(filepath.Join(b.out, name))
			b.files[path.Join(path.Dir(name), "target/classes", name)] = class
		}
		return err
	}))
	p := project.Find(b.files, nil)
	must(t, p.Read(t.Context(), b.files, project.Layout{}))
	x := jackson.NewIndex(b.files, p.Classes)
	classes := map[string]*project.Class{}
	for _, c := range p.Classes {
		classes[c.Name] = c
	}
	return x, classes
}

func archive(t *testing.T, name string) []txtar.File {
	a, err := txtar.ParseFile(filepath.Join("testdata", name))
	must(t, err)
	return a.Files
}

func TestShapesEqualWhatJacksonWrites(t *testing.T) {
	t.Parallel()
	b := newBuild(t)
	for _, file := range archive(t, "written.txtar") {
		b.add(t, "shop", file.Name, file.Data)
	}
	_, classes := b.compile(t)
	types, indexes := map[string]bool{}, map[*project.Class]*jackson.Index{}
	for line := range strings.Lines(java(t, b.classPath, "shop.Write")) {
		parts := strings.SplitN(line, " ", 3)
		writer, typ, text := classes["shop/"+parts[0]], "shop/"+parts[1], parts[2]
		types[typ] = true
		var value any
		must(t, json.Unmarshal([]byte(text), &value))
		if indexes[writer] == nil {
			indexes[writer] = jackson.NewIndex(b.files, withOneWriter(classes, writer))
		}
		x := indexes[writer]
		p := codefacts.Payload{Shapes: x.Shapes(writer.Module, x.Mapper(writer.Module, jackson.Application), typ)}
		if faults := differences(p, 0, value, ""); faults != nil {
			t.Errorf("%s\t%s", line, strings.Join(faults, "; "))
		}
	}
	if len(types) < 40 {
		t.Errorf("only %d types were written", len(types))
	}
}

// withOneWriter returns the classes of an application that has only one of the writers, which have a method make.
func withOneWriter(classes map[string]*project.Class, writer *project.Class) (kept []*project.Class) {
	for name, c := range classes {
		outer, _, _ := strings.Cut(name, "$")
		isWriter := slices.ContainsFunc(classes[outer].Methods, func(m *classfile.Method) bool { return m.Name == "make" })
		if !isWriter || outer == writer.Name {
			kept = append(kept, c)
		}
	}
	return kept
}

// differences compares a shape with a value. A member that a sample leaves out has a name that begins with "absent".
func differences(p codefacts.Payload, index int, value any, at string) (faults []string) {
	shape, kind := p.Resolve(index)
	fits := false
	switch value := value.(type) {
	case nil:
		fits = shape.Nullable && kind != codefacts.Opaque
	case bool:
		fits = kind == codefacts.Boolean
	case string:
		fits = kind == codefacts.String
	case float64:
		fits = kind == codefacts.Number && (!shape.Integer || value == float64(int64(value)))
	case []any:
		if fits = kind == codefacts.Array; fits && len(value) > 0 {
			faults = differences(p, shape.Elem, value[0], at+"/0")
		}
	case map[string]any:
		fits = kind == codefacts.Struct || kind == codefacts.Map
		for name, member := range value {
			i := slices.IndexFunc(shape.Fields, func(f codefacts.Field) bool { return f.Name == name })
			switch {
			case kind == codefacts.Map:
				faults = append(faults, differences(p, shape.Elem, member, at+"/"+name)...)
			case i >= 0:
				faults = append(faults, differences(p, shape.Fields[i].Shape, member, at+"/"+name)...)
			case fits:
				faults = append(faults, at+"/"+name+" is not derived")
			}
		}
		for _, f := range shape.Fields {
			if _, isWritten := value[f.Name]; !isWritten && !(f.Optional && strings.HasPrefix(f.Go, "absent")) {
				faults = append(faults, at+"/"+f.Name+" is not written")
			}
		}
	}
	if !fits {
		faults = append(faults, fmt.Sprintf("%s is derived as %q %s", at, kind, shape.Unknown))
	}
	return faults
}
