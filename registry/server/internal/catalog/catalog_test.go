package catalog

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

func testRegister(t *testing.T, location string) {
	n := start(t, location, Options{})
	ctx, peer := n.ctx, n.peer(location)
	n.want("a@1#1")(n.Register(ctx, "a", avro("int")))
	n.want("a@1#1")(peer.ByID(ctx, 1, "", nil))
	spaced := avro("int")
	spaced.Text = strings.ReplaceAll(spaced.Text, ",", ",\r\n ")
	n.want("a@1#1")(peer.Register(ctx, "a", spaced))
	n.want("b@1#1")(peer.Register(ctx, ":.:b", spaced))
	n.want("a@2#2")(n.Register(ctx, "a", avro("int", "x")))
	n.want("a@2#2")(peer.Lookup(ctx, "a", avro("int", "x"), Live))
	n.want("40403")(n.Lookup(ctx, "a", avro("long"), Live))
	n.want("40401")(n.Lookup(ctx, "c", avro("long"), Live))
	n.want("false")(n.Check(ctx, "a", 0, avro("string")))
	n.want("true")(n.Check(ctx, "a", 1, avro("int", "y")))
	n.want("true")(n.Check(ctx, "c", Latest, avro("int")))
	n.want("40402")(n.Check(ctx, "a", 3, avro("int")))
	_, err := n.Register(ctx, "a", avro("string"))
	if e, _ := errors.AsType[*Error](err); e == nil || e.Status != 409 || e.Findings[0].Witness == nil || !strings.Contains(e.Message, `"witness"`) {
		t.Errorf("the refusal is %#v", err)
	}
	n = n.restart(location)
	n.want("a@1#1 a@2#2 b@1#1")(n.Entries(ctx, "", Live, false))
	n.want("a@2#2 b@1#1")(n.Entries(ctx, "", Live, true))
	n.want("a@1#1 b@1#1")(n.Uses(ctx, 1, "", Live))
	n.want("a@2#2")(n.ByGUID(ctx, strings.ToUpper(must(n.Version(ctx, "a", Latest, Live)).GUID)))
	n.want("b@1#1")(n.ByID(ctx, 1, "b", nil))
	onlyB := func(subject string) bool { return subject == "b" }
	n.want("b@1#1")(n.ByID(ctx, 1, "a", onlyB))
	n.want("40403")(n.ByID(ctx, 2, "", onlyB))
}

func testBadInput(t *testing.T, location string) {
	n := start(t, location, Options{})
	for _, subject := range []string{"", ":.c:", "a\x00", "\xff", "__GLOBAL", ":.__GLOBAL:a", strings.Repeat("a", maxName+1)} {
		n.want("42208")(n.Register(n.ctx, subject, avro("int")))
	}
	for _, content := range []Content{
		{}, {Text: "{"}, {Text: "\"int\"\x00"}, {Type: "XML", Text: "<a/>"}, referring("missing", 1).Content,
		{Text: `"int"`, Metadata: &Metadata{Sensitive: []string{"\x00"}}},
	} {
		n.want("42201")(n.Register(n.ctx, "a", Request{Content: content}))
	}
	n.want("42210")(n.Register(n.ctx, "a", Request{Content: Content{Text: `"int"`, RuleSet: &RuleSet{DomainRules: []Rule{{}}}}}))
	n.want("42201")(n.Register(n.ctx, "a", imported(avro("int"), 0, 2)))
	n.want("42203")(n.SetConfig(n.ctx, "a", ConfigUpdate{"compatibility": []byte(`"FULL_ALL"`)}))
	n.want("400")(n.SetConfig(n.ctx, "a", ConfigUpdate{"normalize": []byte(`[]`)}))
	n.want("42204")(n.SetMode(n.ctx, "a", "fast", false))
	n.want("42202")(ParseVersion("2147483648"))
	if at := n.position(); at.Revision != 0 {
		t.Errorf("bad input made %d commits", at.Revision)
	}
}

func testDeletes(t *testing.T, location string) {
	n := start(t, location, Options{})
	ctx, peer := n.ctx, n.peer(location)
	must(n.Register(ctx, "a", avro("int")))
	must(n.Register(ctx, "a", avro("int", "x")))
	n.configure("a", "compatibility", `"full"`)
	n.want("40407")(n.DeleteVersion(ctx, "a", 2, true))
	n.want("2")(n.DeleteVersion(ctx, "a", Latest, false))
	n.want("40406")(peer.DeleteVersion(ctx, "a", 2, false))
	n.want("40402")(peer.Version(ctx, "a", 2, Live))
	n.want("a@2#2")(peer.ByID(ctx, 2, "", nil))
	n.want("a@2#2")(n.Lookup(ctx, "a", avro("int", "x"), WithDeleted))
	n.want("[]")(n.Subjects(ctx, "", OnlyDeleted))
	n.want("a@3#2")(n.Register(ctx, "a", avro("int", "x")))
	n.want("a@1#1 a@3#2")(n.Versions(ctx, "a", WithDeleted))
	n.want("40405")(n.DeleteSubject(ctx, "a", true))
	n.want("[1 3]")(n.DeleteSubject(ctx, "a", false))
	n.want("40404")(n.DeleteSubject(ctx, "a", false))
	n.want("40401")(peer.Versions(ctx, "a", Live))
	n.want("[a]")(n.Subjects(ctx, "", OnlyDeleted))
	n.want("[1 3]")(n.DeleteSubject(ctx, "a", true))
	n.want("40403")(n.ByID(ctx, 2, "", nil))
	n.want("40408")(peer.Config(ctx, "a", false))
	n.want("40403")(peer.ByID(ctx, 2, "", nil))
	n = n.restart(location)
	n.want("a@1#3")(n.Register(ctx, "a", avro("string")))
	must(n.SetMode(ctx, "b", Import, false))
	n.want("42205")(n.Register(ctx, "b", imported(avro("bytes"), 1, 1)))
	n.want("b@1#1")(n.Register(ctx, "b", imported(avro("int"), 1, 1)))
	n.want("b@1#1")(n.ByID(ctx, 1, "", nil))
}

func testReferences(t *testing.T, location string) {
	n := start(t, location, Options{})
	ctx := n.ctx
	must(n.Register(ctx, "e", enum()))
	e := must(n.Register(ctx, "a", referring("e", Latest)))
	n.want("[{E e 1}]")(e.References, nil)
	n.want("a@1#2")(n.Register(ctx, "a", referring("e", 1)))
	n.want("a@1#2")(n.Lookup(ctx, "a", Request{Content: Content{Text: must(n.Format(ctx, e.Schema, "resolved"))}}, Live))
	n.want("a@1#2")(n.ReferencedBy(ctx, "e", 1, Live))
	n.want("42206")(n.DeleteSubject(ctx, "e", false))
	n.want("e@1#1")(n.Version(ctx, "e", 1, Live))
	must(n.DeleteSubject(ctx, "a", false))
	must(n.DeleteSubject(ctx, "e", false))
	n.want("42201")(n.Register(ctx, "b", referring("e", 1)))
	n = n.restart(location)
	n.want("42206")(n.DeleteVersion(ctx, "e", 1, true))
	n.want("e@1#1")(n.ByID(ctx, 1, "", nil))
	must(n.DeleteSubject(ctx, "a", true))
	n.want("1")(n.DeleteVersion(ctx, "e", 1, true))
}

func testConfigs(t *testing.T, location string) {
	n := start(t, location, Options{})
	ctx := n.ctx
	n.want(`{"compatibilityLevel":"FULL_TRANSITIVE"}`)(n.Config(ctx, "", false))
	n.want(`{"compatibility":"BACKWARD","normalize":true}`)(n.SetConfig(ctx, "", ConfigUpdate{"compatibility": []byte(`"backward"`), "normalize": []byte("true"), "other": []byte("1")}))
	n.configure("old", "alias", `"a"`)
	n.want(`{"compatibilityLevel":"BACKWARD","alias":"a","normalize":true}`)(n.Config(ctx, "old", true))
	n.want("a")(n.Resolve(ctx, "old"))
	n.configure("", "normalize", "null")
	n.want(`{"compatibilityLevel":"BACKWARD"}`)(n.Config(ctx, "a", true))
	must(n.Register(ctx, "a", avro("int")))
	n.want("a@2#2")(n.Register(ctx, "a", avro("long")))
	n.want(`{"compatibilityLevel":"BACKWARD"}`)(n.DeleteConfig(ctx, ""))
	n.want("409")(n.Register(ctx, "a", avro("double")))
	n.want("40401")(n.DeleteConfig(ctx, "a"))

	n.want("40409")(n.Mode(ctx, "a", false))
	n.want(ReadOnly)(n.SetMode(ctx, "", "readonly", false))
	n.want("a@2#2")(n.Register(ctx, "a", avro("long")))
	n.want("42205")(n.Register(ctx, "b", avro("long")))
	n.want("42205")(n.DeleteSubject(ctx, "a", false))
	n.want("42205")(n.SetConfig(ctx, "a", ConfigUpdate{"normalize": []byte("true")}))
	n.want("40408")(n.Config(ctx, "a", false))
	must(n.SetMode(ctx, "b", ReadWrite, false))
	n.want("b@1#2")(n.Register(ctx, "b", avro("long")))
	must(n.SetMode(ctx, "", ReadOnlyOverride, false))
	n.want(ReadOnlyOverride)(n.Mode(ctx, "b", true))
	n.want(ReadOnlyOverride)(n.DeleteMode(ctx, "", true))
	n.want("40401")(n.DeleteMode(ctx, "b", false))
}

func testMetadata(t *testing.T, location string) {
	n := start(t, location, Options{})
	ctx := n.ctx
	major := func(r Request, value string) Request {
		r.Metadata = &Metadata{Properties: map[string]string{"major": value}}
		return r
	}
	n.configure("a", "compatibilityGroup", `"major"`)
	n.want("a@1#1")(n.Register(ctx, "a", major(avro("int"), "1")))
	n.want("409")(n.Register(ctx, "a", avro("string")))
	n.want("a@2#2")(n.Register(ctx, "a", major(avro("string"), "2")))
	n.want("a@2#2")(n.Register(ctx, "a", avro("string")))
	n.want("a@1#1")(n.WithMetadata(ctx, "a", map[string]string{"major": "1"}, Live))
	n.configure("a", "overrideMetadata", `{"properties":{"owner":"x"}}`)
	rules := Request{Content: Content{RuleSet: &RuleSet{DomainRules: []Rule{{Name: "r", Expr: "true"}}}}, Version: 3}
	n.want("a@3#3")(n.Register(ctx, "a", rules))
	n.want("a@3#3")(n.Register(ctx, "a", avro("string")))
	n.want("a@4#4")(n.Register(ctx, "a", avro("string", "x")))
	e := must(n.restart(location).Version(ctx, "a", 4, Live))
	n.want(`{"properties":{"confluent:version":"4","major":"2","owner":"x"}}`)(e.Metadata, nil)
	n.want("true")(e.RuleSet.DomainRules[0].Expr, nil)
}

func testImport(t *testing.T, location string) {
	n := start(t, location, Options{})
	ctx := n.ctx
	must(n.Register(ctx, "x", enum()))
	n.want("42205")(n.Register(ctx, "a", imported(avro("int"), 50, 7)))
	n.want("42205")(n.SetMode(ctx, "", Import, false))
	must(n.DeleteSubject(ctx, "x", false))
	must(n.SetMode(ctx, "", Import, false))
	n.want("[]")(n.Subjects(ctx, "", WithDeleted))
	n.want("42205")(n.Register(ctx, "a", avro("int")))
	for range 2 {
		n.want("a@7#50")(n.Register(ctx, "a", imported(avro("int", "x"), 50, 7)))
		n.want("a@2#9")(n.Register(ctx, "a", imported(avro("string"), 9, 2)))
	}
	n.want("b@1#10")(n.Register(ctx, "b", imported(avro("Unknown"), 10, 0)))
	n.want("42205")(n.Register(ctx, "c", imported(avro("long"), 50, 1)))
	n.want("42205")(n.Register(ctx, "a", imported(avro("long"), 60, 7)))
	n.want(avro("int", "x").Text)(must(n.ByID(ctx, 50, "", nil)).Text, nil)
	must(n.DeleteMode(ctx, "", false))
	n.want("a@7#50")(n.Register(ctx, "a", avro("int", "x")))
	n.want("c@1#51")(n.Register(ctx, "c", avro("long")))
	must(n.SetMode(ctx, "d", Import, false))
	must(n.Register(ctx, "d", imported(avro("float"), maxNumber-1, 1)))
	must(n.Register(ctx, "d", imported(avro("bytes"), spareIDs+2, 2)))
	n.want(fmt.Sprint("e@1#", maxNumber-1))(n.Register(ctx, "e", avro("float")))
	n.want(fmt.Sprint(spareIDs))(n.LastGiven(), nil)
	n.want(fmt.Sprint("f@1#", spareIDs+1))(n.Register(ctx, "f", avro("double")))
	must(n.DeleteSubject(ctx, "f", false))
	must(n.DeleteSubject(ctx, "f", true))
	n.want(fmt.Sprint("g@1#", spareIDs+3))(n.Register(ctx, "g", avro("boolean")))
	must(n.Register(ctx, "d", imported(avro("null"), maxNumber, 3)))
	n.want(fmt.Sprint(spareIDs+3))(n.LastGiven(), nil)
	n.want("42208")(n.Register(ctx, UnfinishedScope+"a", enum()))
}

func testContexts(t *testing.T, location string) {
	n := start(t, location, Options{})
	ctx := n.ctx
	must(n.Register(ctx, "a", avro("int")))
	n.want(":.c:e@1#1")(n.Register(ctx, ":.c:e", enum()))
	n.want(":.c:b@1#2")(n.Register(ctx, ":.c:b", referring("e", 1)))
	n.want("42201")(n.Register(ctx, "b", referring("e", 1)))
	n.want("[a]")(n.Subjects(ctx, "", Live))
	n.want("[:.c:b :.c:e a]")(n.Subjects(ctx, ":*:", Live))
	n.want("[:.c:e]")(n.Subjects(ctx, ":.c:e", Live))
	n.want("a@1#1")(n.ByID(ctx, 1, "", nil))
	n.want(":.c:e@1#1")(n.ByID(ctx, 1, ":.c:", nil))
	n.want(":.c:e@1#1")(n.ByID(ctx, 1, "e", nil))
	n.want(":.c:e@1#1")(n.Version(ctx, "e", 1, Live))
	n.want(":.c:e@1#1")(n.Lookup(ctx, "e", enum(), Live))
	n.configure(globalScope, "compatibility", `"NONE"`)
	n.configure(":.c:", "compatibility", `"FULL"`)
	n.want(`{"compatibilityLevel":"FULL"}`)(n.Config(ctx, ":.c:e", true))
	n.want(`{"compatibilityLevel":"NONE"}`)(n.Config(ctx, "a", true))
	n.want("[. .c]")(n.Contexts(ctx))
	n.want("42211")(nil, n.DeleteContext(ctx, ".c"))
	for _, subject := range []string{":.c:b", ":.c:e"} {
		must(n.DeleteSubject(ctx, subject, false))
		must(n.DeleteSubject(ctx, subject, true))
	}
	n.want("<nil>")(nil, n.DeleteContext(ctx, "c"))
	n.want("[.]")(n.Contexts(ctx))
	n.want(":.c:a@1#3")(n.Register(ctx, ":.c:a", avro("int")))
}

// The files in testdata/format1 were written by the first release, and never change.
func TestDatabaseOfFormat1(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/format1")); err != nil {
		t.Fatal(err)
	}
	checkFormat1(start(t, dir, Options{}))
}

func testBackupOfFormat1(t *testing.T, location string) {
	backup := must(os.Open("testdata/format1/backup.jsonl"))
	defer backup.Close()
	if err := Restore(t.Context(), location, backup, 0); err != nil {
		t.Fatal(err)
	}
	checkFormat1(start(t, location, Options{}))
}

func checkFormat1(n node) {
	ctx := n.ctx
	n.want(":.c:a@1#1 a@1#2 e@1#1")(n.Entries(ctx, ":*:", Live, false))
	n.want("d@1#3")(n.Entries(ctx, "", OnlyDeleted, false))
	n.want("a@1#2")(n.ReferencedBy(ctx, "e", 1, Live))
	n.want("a@1#2")(n.Lookup(ctx, "a", referring("e", 1), Live))
	n.want(`{"properties":{"owner":"x"}}`)(must(n.Version(ctx, "a", 1, Live)).Metadata, nil)
	n.want(`{"compatibilityLevel":"BACKWARD"}`)(n.Config(ctx, "a", false))
	n.want("other@1#1")(n.Register(ctx, "other", enum()))
	n.want("new@1#5")(n.Register(ctx, "new", avro("bytes")))
	n.want("42205")(n.Register(ctx, "i", imported(avro("float"), 4, 1)))
	n.want("i@1#4")(n.Register(ctx, "i", imported(avro("long"), 4, 1)))
}
