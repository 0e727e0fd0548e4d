package ci

import (
	"fmt"
	"regexp"
	"testing"
)

func TestRestoredReferenceRepeatsABreakOfTheBaseline(t *testing.T) {
	const reference = `"x":{"$ref":"#/definitions/x"}`
	schema := func(properties, typ string) string {
		return `{"type":"object","properties":{` + properties + `},"definitions":{"x":{"type":"` + typ + `"}}}`
	}
	r := newRepo(t).
		commit("evctl.yaml", "version: 1\nschemas: [{path: '{subject}.json'}]\n", "a.json", schema(reference, "string")).
		commit("a.json", schema(reference, "integer"))
	r.must(writeBaseline)
	r.commit().commit("a.json", schema(reference, "string")).commit("a.json", schema("", "integer"))
	r.branch("restore").commit("a.json", schema(reference, "integer"))
	if f := find(t, r.must(), "compat/field-type-changed"); f.Waived() {
		t.Errorf("the repeated break is waived: %+v", f.Baseline)
	}
}

func TestARepairedBreakReturns(t *testing.T) {
	object := func(properties string) string { return `{"type":"object","properties":{` + properties + `}}` }
	message := func(fields string) string { return `syntax = "proto3"; message A {` + fields + `}` }
	x, y, z := avroWithField(`"name":"x"`), avroWithField(`"name":"y"`), avroWithField(`"name":"z"`)
	alias := avroWithField(`"name":"y","aliases":["x"]`)
	for name, c := range map[string]struct {
		ending                                    string
		history                                   []string // the last state has the recorded break
		repair                                    string
		versionFiles, byTag, noIdentity, accepted bool
	}{
		"alias":               {ending: ".avsc", history: []string{x, y}, repair: alias},
		"default":             {ending: ".avsc", history: []string{x, y}, repair: avroWithField(`"name":"y","default":""`)},
		"one of two versions": {ending: ".avsc", history: []string{x, y, z}, repair: avroWithField(`"name":"z","aliases":["x"]`)},
		"version files":       {ending: ".avsc", history: []string{x, y}, repair: alias, versionFiles: true},
		"unreleased repair":   {ending: ".avsc", history: []string{x, y}, repair: alias, byTag: true},
		"no identity":         {ending: ".avsc", history: []string{x, y}, repair: alias, noIdentity: true},
		"accepted":            {ending: ".avsc", history: []string{x, y}, repair: alias, accepted: true},
		"JSON Schema":         {ending: ".json", history: []string{object(`"x":{"type":"string"}`), object(`"x":{"type":"integer"}`)}, repair: object("")},
		"Protobuf":            {ending: ".proto", history: []string{message("string x = 1;"), message("int32 x = 1;")}, repair: message("")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pattern := "{subject}"
			if c.versionFiles {
				pattern += "/{version}"
			}
			config := "version: 1\ncompatibility: BACKWARD_ALL\nschemas: [{path: '" + pattern + c.ending + "'}]\n"
			if c.byTag {
				config += "published: {tags: 'v*'}\n"
			}
			r, version := newRepo(t).write("evctl.yaml", config), 0
			next := func(text string) *repo {
				version++
				if c.versionFiles {
					return r.write(fmt.Sprint("a/", version, c.ending), text)
				}
				return r.write("a"+c.ending, text)
			}
			expect := func(want int, when string, options ...func(*Options)) {
				t.Helper()
				if out := r.must(options...); code(out, nil) != want {
					t.Fatalf("%s: exit %d with %v", when, code(out, nil), names(out))
				}
			}
			for _, text := range c.history {
				next(text).commit()
			}
			r.git("tag", "v1", "HEAD^")
			if c.accepted {
				r.accept("--all")
			} else {
				r.must(writeBaseline)
			}
			if c.noIdentity {
				const file = "evctl.baseline.yaml"
				r.write(file, regexp.MustCompile(`identity: "[^"]*", `).ReplaceAllString(r.read(file), ""))
			}
			r.commit()
			next(c.repair).commit().branch("change")
			next(c.history[len(c.history)-1]).git("add", "-A")
			expect(ExitFindings, "the hook", staged)
			r.commit()
			expect(ExitFindings, "the pull request")
			r.accept()
			r.commit()
			expect(ExitClean, "the accepted pull request")
		})
	}
}

func TestAHarmlessEditKeepsTheBaseline(t *testing.T) {
	broken, edited := avroWithField(`"name":"y"`), avroWithField(`"name":"y","doc":"new"`)
	for name, c := range map[string]struct{ main, change []string }{
		"a new version":               {change: []string{v3, edited}},
		"after an invalid version":    {main: []string{v3, "{"}, change: []string{v4, edited}},
		"a version before the repair": {main: []string{v3, avroWithField(`"name":"y","aliases":["x"]`)}, change: []string{v2, edited}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRepo(t).commit("evctl.yaml", settings, v1, avroWithField(`"name":"x"`), v2, broken)
			r.must(writeBaseline)
			r.commit().commit(c.main...).branch("change").commit(c.change...)
			if f := find(t, r.must(), "compat/required-field-added"); f.Baseline == nil || f.Baseline.Commit != "" {
				t.Errorf("the baseline does not cover the break: %+v", f.Baseline)
			}
		})
	}
}

// avroWithField returns a record with one string field, which has the given attributes.
func avroWithField(attributes string) string {
	return `{"type":"record","name":"A","fields":[{"type":"string",` + attributes + `}]}`
}
