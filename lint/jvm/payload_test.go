package jvm_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm"
)

func TestPayloadsOfJava(t *testing.T) {
	t.Parallel()
	checkPayloads(t, compileJava(t, "payload/java.txtar"), "shop/src/main/java/shop/Shop.java")
}

func TestPayloadsOfKotlin(t *testing.T) {
	t.Parallel()
	checkPayloads(t, compileKotlin(t, "payload/kotlin.txtar"), "shop/src/main/kotlin/shop/Shop.kt")
}

// checkPayloads compares the payloads with the "sends" comments of a source, whose former text is in former.txt.
func checkPayloads(t *testing.T, root, source string) {
	former := fstest.MapFS{source: {Data: read(t, filepath.Join(root, "former.txt"))}}
	facts := codefacts.Open(run(t, jvm.Options{Root: root, Changed: []string{source}, Former: former}).Facts)
	got := map[int][]string{}
	for i, p := range facts.Payloads {
		got[p.Position.Line] = append(got[p.Position.Line], summaryOf(p, facts.Former[i]))
	}
	text, err := os.ReadFile(filepath.Join(root, source))
	must(t, err)
	for i, line := range strings.Split(string(text), "\n") {
		want := strings.TrimPrefix(regexp.MustCompile(`// sends .*`).FindString(line), "// sends ")
		if found := strings.Join(slices.Sorted(slices.Values(got[i+1])), "; "); found != want {
			t.Errorf("%s:%d: got %q, want %q", path.Base(source), i+1, found, want)
		}
	}
}

// summaryOf returns CLASS[<INNER>] [to NAMES] [loses FIELDS] [in doubt].
func summaryOf(p, before codefacts.Payload) string {
	if p.Shapes == nil {
		return "?"
	}
	text := p.Shapes[p.Shape].Name
	if p.Inner != nil && p.Inner.Shapes != nil {
		inner, _ := p.Inner.Resolve(p.Inner.Shape)
		text += "<" + inner.Name + ">"
	}
	if names := slices.Concat(p.Events, slices.Concat(p.Names...)); len(names) > 0 {
		text += " to " + strings.Join(names, ",")
	}
	fields, _, _ := p.Parts()
	formerFields, _, _ := before.Parts()
	for _, old := range formerFields {
		if !slices.ContainsFunc(fields, func(f codefacts.Field) bool { return f.Name == old.Name }) {
			text += fmt.Sprintf(" loses %s", old.Name)
		}
	}
	if p.Doubt != "" {
		text += " in doubt"
	}
	return text
}
