package python

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// A pythonJudge adds Python's doubts and remedies to the common judge. It implements [judge.Language].
type pythonJudge struct {
	*judge.Judge
	relays map[string][]*link.Func // for each table, the functions that read the table and then publish
}

func newJudge(code judge.Code, minConfidence link.Confidence) *pythonJudge {
	j := &pythonJudge{relays: map[string][]*link.Func{}}
	code.Routines = reachedFromSenders(code.Routines)
	j.Judge = judge.New(code, j, minConfidence)
	for _, f := range j.Funcs {
		publishes := judge.EffectsOf(f, judge.IsPublish)
		for _, read := range judge.EffectsOf(f, func(e *link.Effect) bool { return e.Kind == catalog.Read }) {
			follows := func(publish *link.Effect) bool { return read.Site == publish.Site || judge.Precedes(read, publish) }
			if table := j.Call(read.At()).Table; table != "" && slices.ContainsFunc(publishes, follows) {
				j.relays[table] = append(j.relays[table], f)
			}
		}
	}
	return j
}

// reachedFromSenders returns the routines that may publish, and their callees. No other routine is part of a pair.
func reachedFromSenders(routines []*judge.Routine) []*judge.Routine {
	reached := judge.Senders(routines)
	for work := slices.Collect(maps.Keys(reached)); len(work) > 0; work = work[1:] {
		for callee := range work[0].Callees {
			if !reached[callee] {
				reached[callee] = true
				work = append(work, callee)
			}
		}
	}
	return slices.DeleteFunc(routines, func(r *judge.Routine) bool { return !reached[r] })
}

// run returns the findings. It must be called once, before Safe.
func (j *pythonJudge) run(withoutKey []flow.Payment) []evctl.Finding {
	j.JudgePairs()
	j.judgeBroadcasts()
	j.JudgeRest()
	j.dropRepeatedGuesses()
	j.JudgeSweeps()
	for _, p := range withoutKey {
		j.Findings = append(j.Findings, paymentFinding(p))
	}
	judge.NumberCalls(j.Findings)
	return append(j.Conclude(j.Findings), j.directiveFaults()...)
}

// judgeBroadcasts accepts a broadcast, such as a hint to open browsers, if its function stores the event in an outbox.
func (j *pythonJudge) judgeBroadcasts() {
	mayBeDurable := func(e *link.Effect) bool { return (judge.IsPublish(e) || e.MayPublish()) && !j.Call(e.At()).Transient }
	for _, f := range j.Funcs {
		for _, send := range judge.EffectsOf(f, (*link.Effect).MayPublish) {
			storesEvent := func(row *link.Effect) bool {
				return j.AddsOutboxRow(row) && (row.Site == send.Site || link.Together(row, send))
			}
			if !slices.ContainsFunc(send.Site.Effects, mayBeDurable) && judge.EffectsOf(f, storesEvent) != nil {
				j.Judged[send.Site.Pos] = true
				j.AnswerSafe(link.PublishQuestion, send.Site, send.Sink+" is a broadcast beside an outbox row, from which a relay delivers the event")
			}
		}
	}
}

// dropRepeatedGuesses keeps one finding for the calls by which a function reaches the same unknown publishers.
func (j *pythonJudge) dropRepeatedGuesses() {
	guesses := map[evctl.Position][]string{}
	for _, f := range j.Funcs {
		for _, e := range judge.EffectsOf(f, (*link.Effect).MayPublish) {
			if !slices.ContainsFunc(e.Site.Effects, judge.IsPublish) {
				guesses[e.Site.Pos] = append(guesses[e.Site.Pos], f.Key+" "+e.Sink)
			}
		}
	}
	reported := map[string]bool{}
	j.Findings = slices.DeleteFunc(j.Findings, func(f evctl.Finding) bool {
		isRepeat := len(guesses[f.Position]) > 0
		for _, guess := range guesses[f.Position] {
			isRepeat, reported[guess] = isRepeat && reported[guess], true
		}
		return isRepeat
	})
}

func paymentFinding(p flow.Payment) evctl.Finding {
	f := rules.MissingIdempotencyKey.At(p.Pos, "%s changes state in another system (%s) without an idempotency key", p.In.Display(), p.Label)
	f.Severity, f.Path = evctl.Error, p.Label
	if p.IsUndecided {
		f = rules.Undecided.At(p.Pos, "undecided: the options of %s are not followed, and no analysed code sets an idempotency key", p.Label)
		f.Path = string(link.PaymentQuestion)
	}
	f.Subject, f.Key, f.Confidence = p.In.Subject(), p.Label, link.High.String()
	f.Remedy = `pass idempotency_key=key, or options={"idempotency_key": key} to a StripeClient, with a key that identifies the operation and is the same on every attempt`
	return f
}

// IsInTransaction is false, because Python's transactions are not followed.
func (*pythonJudge) IsInTransaction(_, _ *link.Effect) bool { return false }

// Protects reports whether a publish only queues the job that relays the row. Any other message may differ from the row.
func (j *pythonJudge) Protects(row, _, publish *link.Effect) bool {
	return !slices.ContainsFunc(publish.Site.Effects, func(e *link.Effect) bool {
		isQueued := func(relay *link.Func) bool { return slices.Contains(j.Call(e.At()).Targets, j.Routine(relay)) }
		return judge.IsPublish(e) && !slices.ContainsFunc(j.relays[row.Table], isQueued)
	})
}

// Doubt recognises the shapes of relays and sweeps, which link cannot prove without the columns of an ORM's calls.
func (j *pythonJudge) Doubt(write, publish *link.Effect) string {
	for _, row := range judge.EffectsOf(publish.Site.In, j.AddsOutboxRow) {
		if len(j.relays[row.Table]) > 0 && (row.Site == publish.Site || judge.Precedes(row, publish) || j.IsAfterCommit(publish)) {
			return fmt.Sprintf("that is safe only if the row of %s, which a relay sends, carries the same event", row.Table)
		}
	}
	if !j.IsAfterCommit(publish) && j.mayRecordSend(append(judge.WritesBeside(publish), write), publish) {
		return fmt.Sprintf("the write of %s (%s) may only record the send, which is safe if a later run repeats both after a failure", write.Object(), write.Sink)
	}
	if strings.HasSuffix(j.Call(publish.Site).Label, "exit__") {
		return "the end of the with statement publishes, which is safe if the message only reports progress"
	}
	if judge.IsInCallee(publish) && onlyOnFailure(publish.Site, judge.IsPublish, map[*link.Site]bool{}) {
		return "the callee publishes only in an except block or to a dead-letter queue, which is safe if the message only reports the failure"
	}
	// A read counts too, because a handler may create the row that the read has not found.
	usesStore := func(e *link.Effect) bool { return e.IsWrite() || e.Kind == catalog.Read }
	isRegular := func(e *link.Effect) bool { return !onlyOnFailure(e.Site, usesStore, map[*link.Site]bool{}) }
	if !slices.ContainsFunc(append(judge.WritesBeside(publish), write), isRegular) {
		return "a callee writes only in an except block, which is safe if the row only records a failure"
	}
	return ""
}

var deadLetterName = regexp.MustCompile(`(?i)\._*(send|publish|produce|move|route)\w*(dlq|dead_?letter)`)

// onlyOnFailure reports whether the callees of a site have all their effects of a kind in except blocks, or for a dead-letter queue.
func onlyOnFailure(site *link.Site, isKind func(*link.Effect) bool, seen map[*link.Site]bool) bool {
	seen[site] = true
	isRegular := func(e *link.Effect) bool {
		return isKind(e) && len(e.Site.Arms) == 0 && !seen[e.Site] && !onlyOnFailure(e.Site, isKind, seen)
	}
	return deadLetterName.MatchString(site.Func) || !slices.ContainsFunc(site.Effects, func(e *link.Effect) bool {
		return isKind(e) && (!judge.IsInCallee(e) || judge.EffectsOf(e.Next.Site.In, isRegular) != nil)
	})
}

// mayRecordSend reports whether each write marks rows after a publish, or claims the rows that are marked later.
// A mark is an update, or any write of a table that the function reads before it publishes in a loop.
func (j *pythonJudge) mayRecordSend(writes []*link.Effect, publish *link.Effect) bool {
	isSwept := func(e *link.Effect) bool { return publish.Site.InLoop && slices.Contains(j.relays[e.Table], e.Site.In) }
	marks := func(e *link.Effect) bool {
		return judge.Precedes(publish, e) && (e.Verb == sqltext.Update || isSwept(e))
	}
	return !slices.ContainsFunc(writes, func(e *link.Effect) bool {
		marksSameTable := func(later *link.Effect) bool { return later.Table == e.Table && marks(later) }
		claims := e.Verb == sqltext.Update && isSwept(e) && slices.ContainsFunc(writes, marksSameTable)
		return !marks(e) && !claims
	})
}

const outboxRemedy = "save the event as a row of an outbox table in the transaction of the write " +
	"(in one transaction.atomic() block, or before session.commit()), and let a relay publish it"

// OutboxRemedy returns the remedy for a call that publishes an event or queues a job.
func (j *pythonJudge) OutboxRemedy(call *link.Site) string {
	isEvent := func(e *link.Effect) bool { return judge.IsPublish(e) && !j.Call(e.At()).Job }
	if slices.ContainsFunc(call.Effects, isEvent) {
		return outboxRemedy
	}
	return "save the job as a row in the transaction of the write, and let a periodic task queue such rows; " +
		"if a lost job is harmless or a sweep repeats it, say so in an # evctl:ignore comment"
}

// UndecidedRemedy returns the remedy for a doubt of link.
func (*pythonJudge) UndecidedRemedy(link.Answer) string {
	return outboxRemedy + "; if a review shows that the code is correct, file an exception"
}

// directiveFaults reports the directives that are wrong or unused. It must follow Conclude.
func (j *pythonJudge) directiveFaults() (found []evctl.Finding) {
	var ignores []*link.Directive
	for _, d := range j.Directives {
		verb, _ := d.Verb()
		if verb == "ignore" {
			ignores = append(ignores, d)
			continue
		}
		f := rules.BadDirective.At(d.Pos, "# evctl:%s has no effect in Python, which has only # evctl:ignore", verb)
		f.Key, f.Remedy, f.Confidence = verb, "declare what a function does in lint.sinks", link.High.String()
		found = append(found, f)
	}
	inPython := strings.NewReplacer("//evctl:", "# evctl:")
	for _, f := range judge.CheckDirectives(ignores) {
		f.Message, f.Remedy = inPython.Replace(f.Message), inPython.Replace(f.Remedy)
		found = append(found, f)
	}
	return found
}
