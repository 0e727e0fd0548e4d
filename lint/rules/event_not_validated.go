package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/internal/tag"
	"github.com/evctl/evctl/lint/link"
)

// eventNotValidated is an outbox insert of an event that nothing has validated.
var eventNotValidated = evctl.Rule{
	ID:       "lint/event-not-validated",
	Severity: evctl.Warning,
	Doc: `Code inserts an event into the outbox without validating it first.

After the commit, the event can no longer be refused. An oversized event stalls the relay, and one that violates its
schema blocks consumers.

Call ` + "`Marshal`" + ` or ` + "`Validate`" + ` of an ` + "`envelope.Validator`" + `, which checks both schema and size, and roll back on an error. Any other
function or type with "validate" or "validator" in its name also counts if it receives the event: before the insert, in
a helper, or in every caller. Validating the request that the event is built from does not count. Insert of
pavedroad/outbox validates by itself.

In a repository without schemas the finding is a note, which ` + "`-v`" + ` lists.`,
}

func checkEventNotValidated(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	x := provenance.New(p)
	for _, f := range p.Funcs {
		if f.Library || f.Generated {
			continue
		}
		for _, s := range f.Sites {
			i := slices.IndexFunc(s.Effects, insertsEvent)
			if i < 0 || x.AnyHolds(s, tag.Validated) {
				continue
			}
			e := s.Effects[i]
			finding := f.About(eventNotValidated.At(s.Pos, "%s inserts an event into the outbox (%s) without validating it", f.Name, e.Sink), e)
			finding.Path = e.Sink
			finding.Remedy = "validate the event with an envelope.Validator before the insert"
			report(finding, min(e.Confidence, link.Medium))
		}
	}
}

// insertsEvent reports whether an effect's site is the innermost handwritten call that adds an event to an outbox.
func insertsEvent(e *link.Effect) bool {
	if e.Kind != catalog.Outbox || paved.Note(e.At(), note.Role) == note.RoleInsert || e.Next != nil && e.Next.Kind == catalog.Outbox && !e.Next.Site.In.Generated {
		return false
	}
	mentions := func(text string, words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
	}
	if relay.IsOwnTable(e.Table) {
		return false
	}
	if statement, ok := provenance.StatementOf(e.Site, "select"); ok && !strings.ContainsAny(statement.Text, "$?@") {
		return false // copies stored rows
	}
	method := e.Sink[strings.LastIndexByte(e.Sink, '.')+1:]
	return e.Verb == sqltext.Insert || e.Verb == sqltext.Unknown && (e.At().Site.Has(catalog.Publish) || mentions(e.Table, "outbox") && mentions(method, "Create", "Insert", "PutItem"))
}
