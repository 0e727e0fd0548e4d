package drivers

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Jars returns the folder with the dependencies of clients/java/tools/pom.xml, and whether it exists.
func Jars() (folder string, ok bool) {
	cache, _ := os.UserCacheDir()
	folder = cmp.Or(os.Getenv("EVCTL_JARS"), filepath.Join(cache, "evctl-ci", "java"))
	_, err := os.Stat(folder)
	return folder, err == nil
}

func needJava(t testing.TB) (jars string) {
	t.Helper()
	Need(t, "javac", "default-jdk-headless")
	jars, ok := Jars()
	if !ok {
		t.Skipf("needs the dependencies of clients/java/tools/pom.xml in %s or EVCTL_JARS; .ci/run installs them", jars)
	}
	return jars
}

// javaDriver compiles the driver and the sources, with no dependency but the jars and the Kafka client.
func javaDriver(t testing.TB, p project, jars, sources []string) Driver {
	tools := needJava(t)
	entries := slices.Concat([]string{"."}, jars, find(t, tools, "kafka-clients-*.jar"), find(t, tools, "slf4j-api-*.jar"))
	classPath := strings.Join(entries, string(os.PathListSeparator))
	compile := []string{"javac", "-J-XX:TieredStopAtLevel=1", "-encoding", "UTF-8", "-proc:none", "-d", ".", "-cp", classPath}
	p.run(t, slices.Concat(compile, sources, []string{inCheckout(t, "tests/validation/clients/testdata/Drive.java")})...)
	return p.driver("java", "-cp", classPath, "Drive")
}

func javaFromSource(t testing.TB, evctl string) Driver {
	return javaDriver(t, withBinary(t, evctl), nil, find(t, inCheckout(t, "clients/java/src/main/java/io/github/evctl"), "*.java"))
}

func javaFromRelease(t testing.TB, dist string) Driver {
	needJava(t)
	return javaDriver(t, withoutBinary(t), find(t, dist, "evctl-*.jar"), nil)
}

func javaUnitTests(t testing.TB, evctl string) *exec.Cmd {
	return withBinary(t, evctl).driver("sh", inCheckout(t, "clients/java/check.sh"), "test", needJava(t)).Command()
}
