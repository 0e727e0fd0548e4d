package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A mark is a write that takes a row out of a relay's view.
type mark struct {
	*link.Effect
	// decided is the site that decides that the row is done: the write itself, or
	// the assignment to a field of the row that the write saves.
	decided *link.Site
}

// A verdict is what an assignment to a column says about the row.
type verdict int

const (
	unrelated verdict = iota
	done
	fromRow // the value is a field of the row
	notDone // also: it depends on a value that is not known
)

// markOf returns the mark that an effect of a function is, if it is one. The
// table is an outbox, or one that the function has read.
func markOf(f *link.Func, e *link.Effect) (mark, bool) {
	if e.Kind != catalog.Outbox && (!e.IsWrite() || e.Table == "" || e.Verb == sqltext.Unknown) {
		return mark{}, false
	}
	filter, read := readFilter(f, e)
	outbox := e.Kind == catalog.Outbox
	if !outbox && !read {
		return mark{}, false
	}
	text := sqlOf(e)
	if e.Verb == sqltext.Delete || outbox && deletes(e) {
		return mark{e, e.Site}, !isCleanup(text) && (text != "" || !namesCleanup(callees(e)))
	}
	// Without the relay's query, any column of an outbox may be the one that it reads.
	counts := func(column string) bool {
		return slices.ContainsFunc(filter, func(c string) bool { return sameName(c, column) }) ||
			outbox && (len(filter) == 0 || namesDone(column)) || !outbox && namesDone(text+callees(e))
	}
	items := assignments(text)
	result := unrelated
	for _, a := range items {
		if counts(a.column) {
			result = max(result, judge(a.column, valueOf(e, a)))
		}
	}
	if args := e.At().Args; len(items) == 0 && e.Verb == sqltext.Unknown {
		result = fromRow
		if len(args) == 2 && args[0].Kind == effects.Const && counts(args[0].Text) { // Update("status", v)
			result = judge(args[0].Text, resolve(e, args[1]))
		}
	}
	switch {
	case result == done:
		return mark{e, e.Site}, true
	case result == fromRow:
		if s := assignedDone(f, e.Site, counts); s != nil {
			return mark{e, s}, true
		}
	}
	if len(items) > 0 && result != fromRow || result == notDone || e.Verb == sqltext.Insert {
		return mark{}, false
	}
	names := callees(e) // the statement does not say what is written
	if len(items) == 0 {
		names += text
	}
	return mark{e, e.Site}, namesDone(names) && !namesBookkeeping(names)
}

// readFilter returns the columns by which a function selects pending rows of the
// table of a write before that write, and whether it takes such rows. The lookup of one row does not.
func readFilter(f *link.Func, write *link.Effect) (columns []string, read bool) {
	for _, s := range f.Sites[:write.Site.Index] {
		for _, e := range s.Effects {
			if e.Kind == catalog.Read && e.Table == write.Table {
				text := sqlOf(e)
				columns = append(columns, stateColumns(text)...)
				read = read || len(columns) > 0 || readsMany(e) || !byKey.regexp().MatchString(conditions(text))
			}
		}
	}
	return columns, read
}

// valueOf returns the value that an item of a SET clause assigns.
func valueOf(e *link.Effect, a assignment) effects.Value {
	at := e.At()
	switch {
	case a.parameter > 0:
		text := at.Roles[catalog.SQL]
		i := a.parameter + slices.IndexFunc(at.Args, func(v effects.Value) bool { return v.Kind == text.Kind && v.Text == text.Text })
		if i >= len(at.Args) {
			return effects.Value{}
		}
		return argument(e, at.Args[i])
	case strings.HasPrefix(a.value, "excluded.") || strings.HasPrefix(a.value, ":") || strings.HasPrefix(a.value, "values"):
		return effects.Value{Kind: effects.Field}
	case strings.HasPrefix(a.value, "case "):
		return effects.Value{Kind: effects.Local, Text: a.value}
	case strings.ContainsAny(a.value, "(@\x00") || strings.HasPrefix(a.value, "current_"):
		return effects.Value{}
	}
	return effects.Value{Kind: effects.Const, Text: strings.Trim(a.value, "'")}
}

// argument resolves a statement's argument. For a field of a struct of
// parameters, it returns the state that the struct's literal names.
func argument(e *link.Effect, v effects.Value) effects.Value {
	if v.Kind == effects.Field && v.Base != nil && isStateColumn(v.Text[strings.LastIndexByte(v.Text, '.')+1:]) {
		for _, part := range resolve(e, *v.Base).Parts {
			if part.Kind == effects.Const && namesDone(part.Text) {
				return part
			}
		}
	}
	return resolve(e, v)
}

// judge says what a value in a column means for the row.
func judge(column string, v effects.Value) verdict {
	text := strings.ToLower(v.Text)
	switch {
	case namesBookkeeping(column):
		return unrelated
	case v.Kind == effects.Field:
		return fromRow
	case v.Kind == effects.Const:
		varies := slices.ContainsFunc(v.Parts, func(part effects.Value) bool { return part.Kind == effects.Const })
		if varies || slices.Contains([]string{"", "null", "false", "0", "new", "ready"}, text) || namesBookkeeping(text) ||
			strings.HasSuffix(text, "ing") || containsAny(text, "progress", "flight", "unsent", "unpub") {
			return notDone
		}
		return done
	case isStateColumn(column) || v.Kind == effects.Local:
		return notDone
	case strings.HasSuffix(strings.ToLower(column), "at") || containsAny(strings.ToLower(column), "time", "date", "_on"):
		return done
	case namesDone(column): // a flag that is computed
		return notDone
	}
	return unrelated
}

// assignedDone returns the site before a save that sets a field of the row to
// done, by itself or in a method of the row. It returns nil if another site sets
// the same field.
func assignedDone(f *link.Func, save *link.Site, counts func(column string) bool) *link.Site {
	var found *link.Site
	var field string
	times := map[string]int{}
	for _, s := range f.Sites[:save.Index] {
		setters := []*link.Site{s}
		if len(s.Targets) == 1 && len(s.Effects) == 0 {
			setters = s.Targets[0].Sites
		}
		for _, setter := range setters {
			name := setter.Notes[note.Assigns]
			if name == "" {
				continue
			}
			times[name]++
			conditional := setter != s && slices.ContainsFunc(setter.In.Body, func(step effects.Step) bool { return step.Op == effects.Branch })
			if !conditional && counts(name) && judge(name, setter.Args[0]) == done {
				found, field = s, name
			}
		}
	}
	if times[field] != 1 {
		return nil
	}
	return found
}

// callees returns the names of the functions between a function and its effect.
func callees(e *link.Effect) string {
	var names strings.Builder
	for _, f := range e.Through() {
		names.WriteString(" " + f.Name[strings.LastIndexByte(f.Name, '.')+1:])
	}
	return names.String()
}

// sameName reports whether two names of columns or fields differ in style only.
func sameName(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "_", ""), strings.ReplaceAll(b, "_", ""))
}

func isStateColumn(name string) bool { return containsAny(strings.ToLower(name), "status", "state") }

func namesDone(text string) bool {
	return containsAny(strings.ToLower(text), "sent", "published", "processed", "delivered", "dispatched", "completed", "done", "acked")
}

// namesBookkeeping reports whether a name is one of a claim, an attempt or a
// failure. Such a write leaves the row to be published.
func namesBookkeeping(text string) bool {
	return containsAny(strings.ToLower(text), "fail", "retry", "tries", "tried", "attempt", "claim", "lock", "reserve", "lease", "error", "dead",
		"next", "last", "available", "visible", "schedule", "updated", "modified", "created", "picked", "started")
}

func namesCleanup(text string) bool {
	return containsAny(strings.ToLower(text), "clean", "prune", "purge", "expire", "older", "retention")
}
