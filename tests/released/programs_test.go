package released

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/evctl/evctl/tests/validation/clients/drivers"
)

// TestProgramsOfPackages runs a release's programs, with its bundle, on the packages of this checkout.
func TestProgramsOfPackages(t *testing.T) {
	eachRelease(t, "producer.txtar", func(t *testing.T, file string) {
		dir := t.TempDir()
		check(t, unpack(file, dir))
		check(t, os.CopyFS(dir, os.DirFS(filepath.Join(filepath.Dir(file), "programs"))))
		want := string(must(os.ReadFile(filepath.Join(dir, "want.txt"))))

		// Each function makes a library available in dir, and returns the program's command.
		for language, prepare := range map[string]func(t *testing.T, dir, library string) []string{
			"python": preparePython, "node": prepareNode, "java": prepareJava,
		} {
			t.Run(language, func(t *testing.T) {
				program := prepare(t, dir, must(filepath.Abs("../../clients/"+language)))
				got := run(t, dir, append([]string{"env", "EVCTL_BINARY=" + binary}, program...)...)
				if string(got) != want {
					t.Errorf("the program printed\n%s\nwant\n%s", got, want)
				}
			})
		}
	})
}

func preparePython(t *testing.T, dir, library string) []string {
	drivers.Need(t, "python3", "python3")
	check(t, os.Symlink(filepath.Join(library, "evctl"), filepath.Join(dir, "evctl")))
	return []string{"python3", "-B", "program.py"}
}

func prepareNode(t *testing.T, dir, library string) []string {
	drivers.Need(t, "node", "nodejs")
	scope := filepath.Join(dir, "node_modules", "@evctl")
	check(t, os.MkdirAll(scope, 0o755))
	check(t, os.Symlink(library, filepath.Join(scope, "validator")))
	return []string{"node", "program.mjs"}
}

func prepareJava(t *testing.T, dir, library string) []string {
	drivers.Need(t, "javac", "default-jdk-headless")
	jars, _ := drivers.Jars()
	kafka := must(filepath.Glob(filepath.Join(jars, "kafka-clients-*.jar")))
	if len(kafka) == 0 {
		t.Skipf("needs the dependencies of clients/java/tools/pom.xml in %s or EVCTL_JARS; .ci/run installs them", jars)
	}
	classPath := "classes"
	for _, jar := range slices.Concat(kafka, must(filepath.Glob(filepath.Join(jars, "slf4j-api-*.jar")))) {
		classPath += string(os.PathListSeparator) + jar
	}
	run(t, dir, "javac", "-J-XX:TieredStopAtLevel=1", "-encoding", "UTF-8", "-proc:none", "-d", "classes",
		"-cp", classPath, "-sourcepath", filepath.Join(library, "src/main/java"), "Program.java")
	return []string{"java", "-cp", classPath, "Program"}
}
