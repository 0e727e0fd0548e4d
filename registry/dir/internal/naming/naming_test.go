package naming

import (
	"maps"
	"path"
	"strings"
	"testing"
)

// claimOf reads FILE or DOCUMENT#MESSAGE, with an optional :listed, :chosen or :topic.
func claimOf(word string) Claim {
	word, flag, _ := strings.Cut(word, ":")
	file, message, isMessage := strings.Cut(word, "#")
	name := strings.TrimSuffix(path.Base(file), path.Ext(file))
	if isMessage {
		name = message
	}
	c := Claim{Name: name, Spelled: name, Files: []string{file}, Folder: path.Dir(file), Message: message, IsChosen: flag == "chosen"}
	c.IsFound = flag != "listed" && flag != "chosen"
	c.IsUnlisted = c.IsFound
	if flag == "topic" {
		c.Topic = name
	}
	return c
}

// Each step is "CLAIMS = NAMES". OLD>NEW is a claim whose file has moved. NAME@FILE is locked from that step on.
func TestNext(t *testing.T) {
	full, provisional := Options{IsFull: true}, Options{}
	for name, test := range map[string]struct {
		options Options
		steps   []string
	}{
		"rivals come, move and go":      {full, []string{"b/x = x", "a/x b/x = a/x x", "a/x>c/x b/x>d/x = a/x x", "c/x = a/x"}},
		"rivals of one age":             {full, []string{"a/x b/x = a/x b/x", "b/x = b/x"}},
		"rivals in one folder":          {full, []string{"a/x.json a/x.avsc = a/x.json a/x.avsc"}},
		"a newcomer at a former path":   {full, []string{"a/x.json b/x = a/x b/x", "a/x.json>c/x b/x = a/x b/x", "a/x.json c/x b/x = a/x.json a/x b/x"}},
		"a listed newcomer yields":      {full, []string{"a/x = x", "a/x b/x:listed = x b/x"}},
		"a chosen name displaces":       {full, []string{"a/x = x", "a/x b/x:chosen = a/x x"}},
		"a file yields to a message":    {full, []string{"a/x api#x = a/x x"}},
		"a later message yields":        {full, []string{"a/x = x", "a/x api#x = x api/x"}},
		"a message moves":               {full, []string{"a/d#x a/d#y = x y", "a/d#x a/d#y c/d#x = x y c/d/x", "a/d#y b/d#x c/d#x = y x c/d/x"}},
		"a branch lacks a document":     {full, []string{"a/d#x b/d#x = a/d/x b/d/x", "a/d#x c/d#x = a/d/x c/d/x"}},
		"the lock replaces the history": {full, []string{"a/x b/x x@b/x = a/x x"}},
		"a new lock has another name":   {full, []string{"a/x b/x = a/x b/x", "a/x>c/x b/x = a/x b/x", "c/x b/x c/x@a/x = c/x b/x", "c/x>d/x b/x = c/x b/x"}},
		"a lock of another layout":      {full, []string{"a/x b/x = a/x b/x", "a/x b/x shop/x@a/x = a/x b/x"}},
		"a lock has a rival's name":     {full, []string{"a/x = x", "a/x b/x = x b/x", "b/x a/x x@b/x = b/x x"}},
		"a move to a locked path":       {full, []string{"a/x x@a/x = x", "a/x b/x = x b/x", "b/x = b/x", "b/x>a/x = b/x"}},
		"a message's document goes":     {full, []string{"a/d#x:topic b/d#x = a/d/x b/d/x", "b/d#x c/d#x:topic = b/d/x a/d/x"}},
		"names follow folders":          {provisional, []string{"b/x = x", "a/x b/x = a/x x", "a/x>c/x b/x>d/x = c/x x"}},
		"an heir waits one step":        {provisional, []string{"a/x = x", "a/x b/x = x b/x", "b/x = b/x", "b/x = x"}},
		"a restored file keeps its age": {provisional, []string{"a/x = x", "a/x b/x = x b/x", "b/x = b/x", "b/x = x", "a/x b/x = x b/x"}},
		"a restored rival of one age":   {provisional, []string{"a/x b/x = a/x b/x", "a/x = x", "a/x b/x = a/x b/x"}},
		"a renamed file is older":       {provisional, []string{"b/y = y", "a/x b/y>b/x = a/x x", "a/x b/x = a/x x"}},
		"a restored file yields":        {full, []string{"a/x = x", "y = y", "b/x = x", "a/x b/x = a/x x"}},
		"a listed newcomer wins":        {provisional, []string{"a/x = x", "a/x b/x:listed = a/x x"}},
		"other spellings are avoided":   {provisional, []string{"a/XY:listed b/x-y = XY b/x-y"}},
		"reserved":                      {Options{Reserved: []string{"x"}}, []string{"a/x = a/x"}},
		"stored as qualified":           {Options{Stored: map[string]bool{"a/x": true}}, []string{"a/x = x", "a/x b/x = a/x b/x"}},
	} {
		var table Table
		test.options.Locked = map[[2]string]string{}
		for _, step := range test.steps {
			words, want, _ := strings.Cut(step, " = ")
			var claims []Claim
			moves := map[string]string{}
			for word := range strings.FieldsSeq(words) {
				if locked, file, ok := strings.Cut(word, "@"); ok {
					stored := map[string]bool{locked: true}
					maps.Copy(stored, test.options.Stored)
					test.options.Stored = stored
					test.options.Locked[[2]string{file, path.Base(locked)}] = locked
					continue
				}
				if from, to, ok := strings.Cut(word, ">"); ok {
					moves[from], word = to, to
				}
				claims = append(claims, claimOf(word))
			}
			table = Next(table, claims, moves, test.options)
			table.IsFinal = test.options.IsFull
			if got := namesOf(table); got != want {
				t.Errorf("%s: %s: got %s", name, step, got)
			}
			if got := namesOf(Next(table, claims, nil, test.options)); table.IsFinal && got != want {
				t.Errorf("%s: %s: after the merge, got %s", name, step, got)
			}
		}
	}
}

func namesOf(table Table) string {
	var names []string
	for _, e := range table.Entries {
		names = append(names, e.Name)
	}
	return strings.Join(names, " ")
}
