package jvm_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/jvm"
	"github.com/evctl/evctl/lint/link"
)

var (
	update = flag.Bool("update", false, "rewrite the golden files")
	rounds = flag.Int("rounds", 20, "how often the classes are damaged at random")
)

func run(t *testing.T, o jvm.Options) jvm.Result {
	t.Helper()
	o.Confidence = max(o.Confidence, link.Medium)
	r, err := jvm.Run(t.Context(), o)
	must(t, err)
	return r
}

func TestJava(t *testing.T) {
	t.Parallel()
	root := compileArchive(t, "java.txtar")
	t.Run("marks", func(t *testing.T) { checkMarks(t, root, "java.golden") })
	t.Run("company code", func(t *testing.T) { checkCompanyCode(t, root) })
	t.Run("coverage", func(t *testing.T) { checkCoverage(t, root) })
	t.Run("limits", func(t *testing.T) { checkLimits(t, root) })
	t.Run("damage", func(t *testing.T) { checkRandomDamage(t, root, "pairs", "target/classes/pairs") })
}

func TestKotlin(t *testing.T) {
	t.Parallel()
	root := compileArchive(t, "kotlin.txtar")
	t.Run("marks", func(t *testing.T) { checkMarks(t, root, "kotlin.golden") })
	t.Run("damage", func(t *testing.T) { checkRandomDamage(t, root, "shop", "build/classes/kotlin/main/com/acme/shop") })
}

// TestArchives checks each further archive NAME.txtar against its marks and NAME.golden.
func TestArchives(t *testing.T) {
	t.Parallel()
	archives, err := filepath.Glob("testdata/*.txtar")
	must(t, err)
	for _, archive := range archives {
		name := strings.TrimSuffix(filepath.Base(archive), ".txtar")
		if hasOwnTest := name == "java" || name == "kotlin"; hasOwnTest {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkMarks(t, compileArchive(t, name+".txtar"), name+".golden")
		})
	}
}

// checkMarks compares the findings and proofs with the comments of the sources, and their text with a golden file.
func checkMarks(t *testing.T, root, golden string) {
	r := run(t, jvm.Options{Root: root})
	var got, want []string
	var text bytes.Buffer
	for _, f := range r.Findings {
		mark := strings.TrimPrefix(f.Rule, "lint/")
		if f.Ignore != nil {
			mark = "ignored"
		}
		got = append(got, fmt.Sprintf("%s:%d %s", f.Position.File, f.Position.Line, mark))
		fmt.Fprintf(&text, "%s %s %s %s\n\t%s\n\tfix: %s\n", got[len(got)-1], f.ID(), f.Subject, f.Confidence, f.Message, f.Remedy)
		if r.Extended[f.ID()] && f.Severity == evctl.Error {
			fmt.Fprintln(&text, "\tan error only with lint.jvm.strict")
		}
		for _, related := range f.Related {
			fmt.Fprintf(&text, "\t%s:%d %s\n", filepath.Base(related.File), related.Line, related.Message)
		}
	}
	for _, a := range r.Safe {
		got = append(got, fmt.Sprintf("%s:%d safe", a.Position.File, a.Position.Line))
		fmt.Fprintf(&text, "%s %s\n\t%s\n", got[len(got)-1], a.Subject, a.Reason)
	}
	for _, file := range r.Analysed {
		for i, line := range strings.Split(string(read(t, filepath.Join(root, file))), "\n") {
			if _, mark, ok := strings.Cut(line, "// want "); ok {
				want = append(want, fmt.Sprintf("%s:%d %s", file, i+1, mark))
			}
		}
	}
	for _, line := range slices.Concat(got, want) {
		if !slices.Contains(got, line) || !slices.Contains(want, line) {
			t.Errorf("%s: reported %t, marked %t", line, slices.Contains(got, line), slices.Contains(want, line))
		}
	}
	if name := regexp.MustCompile(`\$|lambda|invokeSuspend`).Find(text.Bytes()); name != nil {
		t.Errorf("the report has the synthetic name %s", name)
	}
	golden = filepath.Join("testdata", golden)
	if *update {
		write(t, golden, text.Bytes())
	}
	if !bytes.Equal(text.Bytes(), read(t, golden)) {
		t.Errorf("the report differs from %s; run with -update and read the diff", golden)
	}
}

// about returns the rules and messages of the findings in the files whose names have a part.
func about(r jvm.Result, part string) string {
	var lines []string
	for _, f := range r.Findings {
		if strings.Contains(f.Position.File, part) {
			lines = append(lines, fmt.Sprint(f.Severity, " ", f.Rule, ": ", f.Message))
		}
	}
	return strings.Join(lines, "\n")
}

func expect(t *testing.T, got, pattern string) {
	t.Helper()
	if !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
		t.Errorf("got %q, want %s", got, pattern)
	}
}

func checkCompanyCode(t *testing.T, root string) {
	r := run(t, jvm.Options{Root: root, Jars: []string{"lib/*.jar"}})
	expect(t, about(r, "Quiet"), `error lint/dual-write: .*\(KafkaTemplate.send\).*`)

	expect(t, about(r, "Sensors"), `warning lint/undecided: .*MqttClient.publish.*`)
	const advised = "org.eclipse.paho.client.MqttClient.publish"
	if !slices.ContainsFunc(r.Findings, func(f evctl.Finding) bool { return strings.Contains(f.Remedy, "{match: "+advised+",") }) {
		t.Errorf("no remedy names %s", advised)
	}
	r = run(t, jvm.Options{Root: root, Jars: []string{"**/lib/**/*.jar"}, Sinks: []catalog.Sink{{Match: advised}}})
	expect(t, about(r, "Sensors"), `error lint/dual-write: .*`)
	expect(t, about(r, "Quiet"), `error lint/dual-write: .*`)

	sinks := []catalog.Sink{{Match: "example.com/bus.Emit"}, {Match: "com.acme.bus.Bus.announce"}, {Match: "com.acme.bus.Bus.anounce"}}
	r = run(t, jvm.Options{Root: root, Sinks: sinks})
	expect(t, about(r, "Quiet"), `error lint/dual-write: .*\(Bus.announce\).*`)
	expect(t, fmt.Sprint(r.Unused), `\[2\]`)

	r = run(t, jvm.Options{Root: root, Jars: []string{"lib/*.jar"}, Sinks: []catalog.Sink{{Match: "com.acme.bus.Bus.announce", Effect: "outbox"}}})
	expect(t, about(r, "Quiet"), `error lint/outbox-wrong-handle: .*`)

	r = run(t, jvm.Options{Root: root, Jars: []string{"lib/none*.jar", "pairs/pom.xml"}, Required: true})
	expect(t, about(r, "none"), `error lint/incomplete: .*no jar matches.*`)
	expect(t, about(r, "pom.xml"), `error lint/incomplete: .*not a valid zip file`)

	r = run(t, jvm.Options{Root: root, Confidence: link.High})
	if !strings.Contains(about(r, "pairs/Shop"), "(lint/dual-write, medium confidence)") {
		t.Error("a call with two implementations is not held back")
	}
}

func checkCoverage(t *testing.T, compiled string) {
	const source, classes = "src/main/java/pairs/Libraries.java", "target/classes/pairs/"
	ids := func(r jvm.Result) (ids []string) {
		for _, f := range r.Findings {
			if strings.Contains(f.Position.File, "Shop") {
				ids = append(ids, f.ID())
			}
		}
		return ids
	}
	before := ids(run(t, jvm.Options{Root: clone(t, compiled, "pairs")}))
	for name, c := range map[string]struct {
		change   func(root string)
		required bool
		want     string
	}{
		"stale":           {func(root string) { write(t, root+source, read(t, root+source)) }, false, `info lint/not-analysed: .*newer than its class.*compile first`},
		"stale, required": {func(root string) { write(t, root+source, read(t, root+source)) }, true, `error lint/incomplete: .*compile first`},
		"source gone":     {func(root string) { must(t, os.Remove(root+source)) }, true, ``},
		"damaged": {func(root string) {
			write(t, root+classes+"Libraries.class", read(t, root+classes+"Libraries.class")[:500])
		}, false,
			`warning lint/incomplete: target/classes/pairs/Libraries.class was not analysed: it ends too early`},
	} {
		root := clone(t, compiled, "pairs") + "/"
		c.change(root)
		r := run(t, jvm.Options{Root: root, Required: c.required})
		expect(t, about(r, "Libraries"), c.want)
		if !slices.Equal(ids(r), before) {
			t.Errorf("%s: the fingerprints of the other files changed", name)
		}
	}

	root := clone(t, compiled, "pairs")
	withoutLibraries := jvm.Options{Root: root, Excludes: func(file string) bool { return file == source }}
	expect(t, about(run(t, withoutLibraries), "Libraries"), ``)
	must(t, os.Rename(filepath.Join(root, "target"), filepath.Join(root, "out")))
	expect(t, about(run(t, withoutLibraries), ""), `info lint/not-analysed: this file and 1 other of its module have no classes.*`)
	expect(t, about(run(t, jvm.Options{Root: root}), ""), `info lint/not-analysed: this file and 2 others of its module have no classes.*compile first`)
	if got := ids(run(t, jvm.Options{Root: root, Classes: []string{"o*/classes"}})); !slices.Equal(got, before) {
		t.Errorf("a configured folder gives the findings %v, want %v", got, before)
	}
}

// checkLimits requires that no advice on a class or a jar past a limit is to compile.
func checkLimits(t *testing.T, compiled string) {
	root := clone(t, compiled, "pairs")
	write(t, root+"/src/main/java/pairs/Huge.java", []byte("package pairs; class Huge {}"))
	write(t, root+"/target/classes/pairs/Huge.class", make([]byte, 16<<20+1))
	var packed bytes.Buffer
	jar := zip.NewWriter(&packed)
	_, err := jar.CreateRaw(&zip.FileHeader{Name: "Huge.class", UncompressedSize64: 257 << 20})
	must(t, cmp.Or(err, jar.Close()))
	write(t, root+"/Huge.jar", packed.Bytes())

	r := run(t, jvm.Options{Root: root, Jars: []string{"Huge.jar"}, Required: true})
	expect(t, about(r, "Huge"), `error lint/incomplete: Huge.jar .*256 MiB of them\nerror lint/incomplete: .*Huge.class .*larger than 16 MiB`)
	expect(t, fmt.Sprint(len(r.Unanalysed), r.Uncompiled), `3 \[\]`)
	for _, f := range r.Findings {
		if strings.Contains(f.Remedy, "compile") {
			t.Errorf("%s: %s", f.Message, f.Remedy)
		}
	}
}

// checkRandomDamage changes bytes of every class. The analysis must end, and name a file for each finding.
func checkRandomDamage(t *testing.T, compiled, module, folder string) {
	root := clone(t, compiled, module)
	names, _ := filepath.Glob(filepath.Join(root, folder, "*.class"))
	random := rand.New(rand.NewPCG(1, 2))
	refused := 0
	for range *rounds {
		for _, name := range names {
			data := read(t, filepath.Join(compiled, module, folder, filepath.Base(name)))
			data[random.IntN(len(data))] = byte(random.IntN(256))
			write(t, name, data)
		}
		for _, f := range run(t, jvm.Options{Root: root}).Findings {
			if f.Position == (evctl.Position{}) {
				t.Errorf("%s has no position", f.Message)
			}
			if f.Rule == "lint/incomplete" {
				refused++
			}
		}
	}
	if refused == 0 {
		t.Error("no damage was reported")
	}
}
