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

// This file decides whether a write is a mark. The written value decides if it is known, as in SET status = 'sent'
// (see verdict.go). Otherwise the names of the functions on the way to the write decide, as MarkSent does.

// A mark is a write after which the relay no longer reads a row, such as UPDATE outbox SET sent_at = now().
type mark struct {
	*link.Effect
	// decided is the site that decides that the row is done: the write itself, or
	// the assignment in row.Status = "sent"; db.Save(&row).
	decided *link.Site
}

// markOf reports whether an effect of a function is a mark, and returns that mark.
// A mark must write to an outbox, or to a table from which the function has read pending rows.
func markOf(f *link.Func, e *link.Effect) (mark, bool) {
	isOutbox := e.Kind == catalog.Outbox
	isKnownWrite := e.IsWrite() && e.Table != "" && e.Verb != sqltext.Unknown
	if !isOutbox && !isKnownWrite {
		return mark{}, false
	}
	filter, wasRead := readFilter(f, e)
	if !isOutbox && !wasRead {
		return mark{}, false
	}
	c := candidate{Effect: e, text: sqlOf(e), filter: filter}
	if deletes(e) {
		return mark{Effect: e, decided: e.Site}, !c.isCleanup()
	}
	decided := c.decidingSite(f)
	return mark{Effect: e, decided: decided}, decided != nil
}

// A candidate is a write that may be a mark.
type candidate struct {
	*link.Effect
	text   string   // its SQL
	filter []string // the columns by which the relay selects pending rows
}

// isCleanup reports whether a delete removes old rows, by its text or else by the names of its functions.
func (c candidate) isCleanup() bool {
	if c.text == "" {
		return namesCleanup(calleeNames(c.Effect))
	}
	return isCleanup(c.text)
}

// decidingSite returns the site of a function that decides that the written row is done, or nil.
func (c candidate) decidingSite(f *link.Func) *link.Site {
	items := assignments(c.text)
	hasSetClause := len(items) > 0
	switch c.verdict(items) {
	case done:
		return c.Site
	case notDone:
		return nil
	case fromRow: // the write stores a whole row, so an earlier assignment may show the value
		if s := assignedDone(f, c.Site, c.hidesRow); s != nil {
			return s
		}
	case unrelated: // the write is not seen to set a column that hides the row
		if hasSetClause {
			return nil
		}
	}
	// Neither the statement nor an earlier assignment shows the written value, so the names decide.
	if c.isNamedAsMark(hasSetClause) {
		return c.Site
	}
	return nil
}

// isNamedAsMark reports whether the functions on the way to a write have a name such as MarkSent. The text of
// a statement without a SET clause, such as the call of a procedure, counts as a name too. An insert is no mark.
func (c candidate) isNamedAsMark(hasSetClause bool) bool {
	names := calleeNames(c.Effect)
	if !hasSetClause {
		names += c.text
	}
	return c.Verb != sqltext.Insert && namesDone(names) && !namesBookkeeping(names)
}

// verdict tells whether a write makes its row done. It judges the items of the SET clause or, for an ORM, the arguments.
func (c candidate) verdict(items []assignment) verdict {
	isORMCall := len(items) == 0 && c.Verb == sqltext.Unknown
	if isORMCall {
		args := c.At().Args
		takesColumnAndValue := len(args) == 2 && args[0].Kind == effects.Const // Update("status", v)
		if takesColumnAndValue {
			if column, value := args[0].Text, args[1]; c.hidesRow(column) {
				return judgeAssignment(column, asSeenByCaller(c.Effect, value))
			}
		}
		return fromRow // Save(&row)
	}
	result := unrelated
	for _, a := range items {
		if c.hidesRow(a.column) {
			result = max(result, judgeAssignment(a.column, valueOf(c.Effect, a)))
		}
	}
	return result
}

// hidesRow reports whether a change of a column may keep the relay from reading the row again.
func (c candidate) hidesRow(column string) bool {
	if slices.ContainsFunc(c.filter, func(filtered string) bool { return sameName(filtered, column) }) {
		return true
	}
	if c.Kind != catalog.Outbox { // an ordinary table has many other updates, so a word such as "sent" must show a mark
		return namesDone(c.text + calleeNames(c.Effect))
	}
	// Without the relay's query, any column of an outbox may be the one that it reads.
	return len(c.filter) == 0 || namesDone(column)
}

// readFilter looks at the reads that a function makes from a write's table before that write. It returns the columns
// by which they select pending rows, such as sent_at in WHERE sent_at IS NULL. The result read is true if there is
// any such read, other than the lookup of one row by its key.
func readFilter(f *link.Func, write *link.Effect) (columns []string, read bool) {
	for _, s := range f.Sites[:write.Site.Index] {
		for _, e := range s.Effects {
			if e.Kind != catalog.Read || e.Table != write.Table {
				continue
			}
			text := sqlOf(e)
			columns = append(columns, stateColumns(text)...)
			looksUpOne := !readsMany(e) && byKey.regexp().MatchString(conditions(text))
			if len(columns) > 0 || !looksUpOne {
				read = true
			}
		}
	}
	return columns, read
}

// assignedDone returns the site before a save that sets a field of the row to done.
// It returns nil if there is none, or if another site sets the same field.
//
//	row.Status = "sent" // or row.MarkSent(), with that assignment in the method
//	db.Save(&row)
func assignedDone(f *link.Func, save *link.Site, hidesRow func(column string) bool) *link.Site {
	var found *link.Site
	var field string
	timesSet := map[string]int{}
	for _, s := range f.Sites[:save.Index] {
		for _, setter := range fieldSetters(s) {
			name, value := setter.Notes[note.Assigns], setter.Args[0]
			timesSet[name]++
			inCallee := setter != s
			calleeMaySkip := inCallee && slices.ContainsFunc(setter.In.Body, isBranch)
			if !calleeMaySkip && hidesRow(name) && judgeAssignment(name, value) == done {
				found, field = s, name
			}
		}
	}
	if timesSet[field] != 1 {
		return nil
	}
	return found
}

// fieldSetters returns the assignments to fields that a site makes: the site itself, as in row.Status = "sent",
// or the assignments in its callee, as in row.MarkSent(). Such a callee must be the only one, and have no effects.
func fieldSetters(s *link.Site) (setters []*link.Site) {
	sites := []*link.Site{s}
	if len(s.Targets) == 1 && len(s.Effects) == 0 {
		sites = s.Targets[0].Sites
	}
	for _, site := range sites {
		if site.Notes[note.Assigns] != "" {
			setters = append(setters, site)
		}
	}
	return setters
}

// calleeNames returns the names of the functions between a function and its effect.
func calleeNames(e *link.Effect) string {
	var names strings.Builder
	for _, f := range e.Through() {
		names.WriteString(" " + lastName(f.Name))
	}
	return names.String()
}
