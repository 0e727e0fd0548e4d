//go:build jars

package frameworks

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// download has Maven copy the artifacts, without their dependencies, into a folder.
func download(t *testing.T, artifacts []string) string {
	dir := t.TempDir()
	var items strings.Builder
	for _, artifact := range artifacts {
		parts := strings.Split(artifact, ":")
		fmt.Fprintf(&items, "<artifactItem><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></artifactItem>", parts[0], parts[1], parts[2])
	}
	pom := `<project><modelVersion>4.0.0</modelVersion><groupId>evctl</groupId><artifactId>catalog</artifactId><version>1</version>
		<build><plugins><plugin><artifactId>maven-dependency-plugin</artifactId><configuration><outputDirectory>.</outputDirectory>
		<artifactItems>` + items.String() + `</artifactItems></configuration></plugin></plugins></build></project>`
	if err := os.WriteFile(filepath.Join(dir, "pom.xml"), []byte(pom), 0o644); err != nil {
		t.Fatal(err)
	}
	maven := exec.Command("mvn", "-B", "-q", "dependency:copy")
	maven.Dir = dir
	if out, err := maven.CombinedOutput(); err != nil {
		t.Fatalf("mvn: %v\n%s", err, out)
	}
	return dir
}

// readJars decodes every class of the jars in a folder, which tests the reader too.
func readJars(t *testing.T, dir string) map[string]*classfile.Class {
	classes := map[string]*classfile.Class{}
	jars, _ := filepath.Glob(filepath.Join(dir, "*.jar"))
	for _, name := range jars {
		jar, err := zip.OpenReader(name)
		if err != nil {
			t.Fatal(err)
		}
		defer jar.Close()
		for _, entry := range jar.File {
			if !strings.HasSuffix(entry.Name, ".class") {
				continue
			}
			data, err := fs.ReadFile(jar, entry.Name)
			if err != nil {
				t.Fatal(err)
			}
			class, err := classfile.Parse(data)
			if err != nil {
				t.Fatalf("%s: %v", entry.Name, err)
			}
			for _, m := range class.Methods {
				if _, err := m.Code(); m.HasCode() && err != nil {
					t.Errorf("%s: %v", entry.Name, err)
				}
			}
			classes[class.Name] = class
		}
	}
	t.Logf("%d classes in %d jars", len(classes), len(jars))
	return classes
}

// methodsOf returns the names of the methods that a type declares or inherits, and whether it exists.
func methodsOf(classes map[string]*classfile.Class, name string) (methods []string, exists bool) {
	class := classes[name]
	if class == nil && strings.HasPrefix(name, "java/") {
		names := []string{name}
		if name == "java/util/concurrent/ExecutorService" { // javap lists no inherited methods
			names = append(names, "java/util/concurrent/Executor")
		}
		out, err := exec.Command("javap", names...).Output()
		constructor := strings.ReplaceAll(name, "/", ".") + "("
		text := strings.ReplaceAll(string(out), constructor, "<init>(")
		return strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || r == '(' }), err == nil
	}
	if class == nil {
		return nil, false
	}
	for _, m := range class.Methods {
		methods = append(methods, m.Name)
	}
	for _, super := range class.Supertypes {
		if classes[super] != nil || strings.HasPrefix(super, "java/util/concurrent/") {
			inherited, _ := methodsOf(classes, super)
			methods = append(methods, inherited...)
		}
	}
	return methods, true
}

// A line that describes several types needs each method in one of them.
func TestEntriesAreInTheJars(t *testing.T) {
	catalog, err := Load()
	if err != nil {
		t.Fatal(err)
	}
	classes := readJars(t, download(t, catalog.Artifacts))
	files, _ := fs.Glob(data, "data/*.txt")
	for _, file := range files {
		text, _ := data.ReadFile(file)
		var prefix string
		var methods []string
		for i, line := range strings.Split(string(text), "\n") {
			words := strings.Fields(line)
			switch {
			case len(words) == 0 || slices.Contains([]string{"#", "artifact", "extended", "is"}, words[0]):
			case words[0] == "package":
				prefix = words[1] + "."
			case words[0] == "type" || words[0] == "annotation":
				methods = nil
				if words[0] == "annotation" {
					words = words[1:]
				}
				for _, name := range words[1:] {
					own, exists := methodsOf(classes, strings.ReplaceAll(prefix+name, ".", "/"))
					if !exists {
						t.Errorf("%s:%d: no jar has %s", file, i+1, prefix+name)
					}
					methods = append(methods, own...)
				}
			default:
				for _, pattern := range words[1:] {
					if !slices.ContainsFunc(methods, Method{Pattern: pattern}.Fits) {
						t.Errorf("%s:%d: no method fits %s", file, i+1, pattern)
					}
				}
			}
		}
	}
}
