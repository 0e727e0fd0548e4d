package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// isRelay reports whether a function seems to hand on what somebody stored for it: it
// is named so and acts so, it drains an outbox, or it publishes in a loop what
// it read and then changes the same rows. That rules out an error, and proves nothing.
func (f *Func) isRelay() bool {
	name := strings.ToLower(lastName(f.Key))
	named := strings.Contains(name, "outbox") || strings.Contains(name, "relay")
	return named && f.actsAsRelay() || f.drainsOutbox() || f.empties() != ""
}

// empties returns the table whose rows a function reads, publishes in a loop,
// and then changes; "" if there is none.
func (f *Func) empties() string {
	for _, publish := range f.siteEffects(catalog.Publish) {
		if !publish.Site.InLoop {
			continue
		}
		for _, read := range f.siteEffects(catalog.Read) {
			if read.Table != "" && read.Site.Index < publish.Site.Index && f.marks(read.Table, publish) {
				return read.Table
			}
		}
	}
	return ""
}

// relayed returns the tables of events, by their name, that a relay empties.
func (p *Program) relayed() map[string]bool {
	tables := map[string]bool{}
	for _, f := range p.Funcs {
		if table := f.empties(); table != "" && hasWord(table, "event", "message", "notification") {
			tables[table] = true
		}
	}
	return tables
}

// marks reports whether all that the function writes is rows of the table,
// after the publish.
func (f *Func) marks(table string, publish *Effect) bool {
	found := false
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if !e.IsWrite() || !Together(e, publish) {
				continue
			}
			if e.Table != table || e.Verb == sqltext.Insert || e.Site.Index < publish.Site.Index {
				return false
			}
			found = true
		}
	}
	return found
}

// actsAsRelay reports whether a function that is named like a relay behaves like
// one: it handles stored rows, and does not insert them before it publishes.
func (f *Func) actsAsRelay() bool {
	rows := false
	publishes := f.siteEffects(catalog.Publish)
	for _, s := range f.Sites {
		rows = rows || s.isUnresolved() && isStoreName(s.Iface.Name)
		for _, e := range s.Effects {
			writes := e.IsWrite() || e.Kind == catalog.Outbox
			if writes && e.Verb == sqltext.Insert && !e.Ignore && !isGuard(e.Table) && slices.ContainsFunc(publishes, func(p *Effect) bool { return !p.Told && precedes(e, p) }) {
				return false
			}
			marks := writes && slices.ContainsFunc(publishes, func(p *Effect) bool { return e.Site.Before.Has(p.Site.Index) || e.Site == p.Site })
			rows = rows || marks || e.Kind == catalog.Outbox || e.Kind == catalog.Read || e.Kind == catalog.Publish && e.lifetime() > finite
		}
	}
	return rows
}

// drainsOutbox reports whether a function publishes after it reads or claims the
// rows of an outbox, and writes no state before.
func (f *Func) drainsOutbox() bool {
	return every(f.siteEffects(catalog.Publish), func(publish *Effect) bool {
		reads := false
		for _, s := range f.Sites {
			for _, e := range s.Effects {
				switch {
				case !precedes(e, publish):
				case e.IsWrite() || e.Kind == catalog.Outbox && e.Verb == sqltext.Insert:
					return false
				case e.Kind == catalog.Read:
					reads = reads || isOutbox(e.Table) || e.Table == "" && isOutbox(lastName(e.At().In.Key))
				case e.Kind == catalog.Outbox:
					reads = reads || e.Verb == sqltext.Update || e.Verb == sqltext.Delete
				}
			}
		}
		return reads
	})
}

// drains returns the tables whose rows a function takes before a publish and removes
// from its view, by a write or a cursor. "" stands for an outbox whose table is unknown.
func (f *Func) drains(publishes []*Effect) (tables []string) {
	rows := slices.Concat(f.siteEffects(catalog.Read), f.siteEffects(catalog.Outbox))
	for _, take := range rows {
		if take.Verb == sqltext.Insert || !slices.ContainsFunc(publishes, func(p *Effect) bool { return precedes(take, p) }) {
			continue
		}
		changes := func(e *Effect) bool {
			return e.Kind == catalog.Outbox && e.Verb != sqltext.Insert && (e.Table == take.Table || take.Table == "") &&
				(e.Site.Index > take.Site.Index || e == take && slices.Contains(e.words(), "returning"))
		}
		if i := slices.IndexFunc(rows, changes); i >= 0 {
			tables = append(tables, rows[i].Table)
		} else if take.cursor() != "" {
			tables = append(tables, take.Table)
		}
	}
	return tables
}

// readsBefore returns the reads of a function that precede an effect.
func (f *Func) readsBefore(e *Effect) []*Effect {
	return slices.DeleteFunc(f.siteEffects(catalog.Read), func(read *Effect) bool { return !precedes(read, e) })
}

// savesCursor reports whether all writes beside a publish follow it and may save the
// position of a relay: an update after a read above a cursor, or a table named for it.
func (f *Func) savesCursor(publish *Effect) bool {
	reads := f.readsBefore(publish)
	cursor := slices.ContainsFunc(reads, func(read *Effect) bool { return read.cursor() != "" })
	writes := slices.DeleteFunc(f.writes(), func(e *Effect) bool { return e.unread || !Together(e, publish) })
	return every(writes, func(e *Effect) bool {
		return precedes(publish, e) && (cursor && len(e.assigned()) > 0 || isNamed(e.Table, "checkpoint", "cursor", "offset", "watermark"))
	})
}

// progress says how a write after a publish records that the relay is done with the row,
// or returns "". A crash before the write then repeats the publish, and loses nothing.
func (f *Func) progress(write, publish *Effect) string {
	if !precedes(publish, write) || write.Table == "" {
		return ""
	}
	reads, set := f.readsBefore(publish), write.assigned()
	loaded := slices.ContainsFunc(reads, func(read *Effect) bool { return read.Table == write.Table })
	for _, read := range reads {
		filter, cursor := after(read.words(), "where"), read.cursor()
		switch {
		case read.Table == write.Table:
			if write.Verb == sqltext.Delete || slices.ContainsFunc(set, func(column string) bool { return slices.Contains(filter, column) }) {
				return "a relay publishes rows of " + read.Table + " and then marks them"
			}
		case cursor != "" && len(set) > 0 && (loaded || slices.Contains(set, cursor) || slices.Contains(set, "last_"+cursor)):
			return "a relay publishes rows of " + read.Table + " in order and then saves its position in " + write.Table
		}
	}
	return ""
}

// words returns the names and the operators = and > of an effect's SQL, in lower case.
func (e *Effect) words() []string {
	var text effects.Value
	for ; e != nil && text.Kind != effects.Const; e = e.Next {
		if e.Next == nil {
			text = statement(e.Site)
		} else if v := e.Next.SQL; v.Kind == effects.Param && v.Index < len(e.Site.Args) {
			text = e.Site.Args[v.Index]
		}
	}
	if text.Kind != effects.Const {
		return nil
	}
	spaced := strings.NewReplacer("<>", " ", ">=", " > ", ">", " > ", "=", " = ").Replace(sqltext.Normalize(text.Text))
	return strings.FieldsFunc(spaced, func(r rune) bool { return strings.ContainsRune(" ,.();", r) })
}

// cursor returns the column of a read that takes the rows above a value, in its order.
func (e *Effect) cursor() string {
	words := e.words()
	filter, order := after(words, "where"), after(words, "order")
	for i := 1; i < len(filter); i++ {
		if filter[i] == ">" && slices.Contains(order, filter[i-1]) {
			return filter[i-1]
		}
	}
	return ""
}

// assigned returns the columns that an update or an upsert sets.
func (e *Effect) assigned() (columns []string) {
	set := after(e.words(), "set")
	for i := 1; i < len(set) && set[i] != "where"; i++ {
		if set[i] == "=" {
			columns = append(columns, set[i-1])
		}
	}
	return columns
}

// after returns the words that follow a keyword.
func after(words []string, keyword string) []string {
	if i := slices.Index(words, keyword); i >= 0 {
		return words[i+1:]
	}
	return nil
}
