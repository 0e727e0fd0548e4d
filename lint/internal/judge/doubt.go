package judge

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file finds the pairs that link calls unsafe or safe, but that the code does not decide.

// doubtAbout returns a reason why an unsafe pair may be harmless, or "".
func (j *Judge) doubtAbout(p pair) string {
	isResent := func(e *link.Effect) bool { return isInsert(e) && j.resent[e.Table] }
	if row := j.committedRow(p, isResent); row != nil {
		return fmt.Sprintf("a row of %s is committed first, and other code sends such rows, but no relay marks them as sent", row.Table)
	}
	maySucceed := func(write *link.Effect) bool { return !j.writesOnlyAfterFailure(write, map[*link.Func]bool{}) }
	if !slices.ContainsFunc(append(WritesBeside(p.publish), p.write), maySucceed) {
		return fmt.Sprintf("the write of %s (%s) happens only in a catch block that throws", p.write.Object(), p.write.Sink)
	}
	return j.language.Doubt(p.write, p.publish)
}

// writesOnlyAfterFailure reports whether the call of a write makes all its writes in catch blocks whose exceptions leave the function.
func (j *Judge) writesOnlyAfterFailure(write *link.Effect, seen map[*link.Func]bool) bool {
	c, inHandler := j.Call(write.Site), len(write.Site.Arms) > 0
	switch {
	case c.Swallowed:
		return false
	case inHandler && c.EndsInThrow:
		return true
	case !IsInCallee(write):
		return false
	}
	callee := write.Next.Site.In
	if seen[callee] {
		return true
	}
	seen[callee] = true
	maySucceed := func(e *link.Effect) bool { return e.IsWrite() && !j.writesOnlyAfterFailure(e, seen) }
	return EffectsOf(callee, maySucceed) == nil
}

// JudgeSweeps makes a safe publish undecided if its function only has the shape of a relay. It reads rows,
// publishes and changes the rows, but no name of the table or of a column says that the change records the send.
func (j *Judge) JudgeSweeps() {
	recordsSend := regexp.MustCompile(messageTable + `|\b(is)?sent|(sent|send)at\b|publish|notified|dispatched|checkpoint|cursor|offset|watermark`)
	for _, a := range j.Settled() {
		if !a.Safe || a.Site == nil || a.Question != link.PublishQuestion {
			continue
		}
		for _, publish := range EffectsOf(a.Site.In, func(e *link.Effect) bool { return e.Site.Pos == a.Position && IsPublish(e) }) {
			changes := EffectsOf(a.Site.In, func(write *link.Effect) bool {
				return changesRowsRead(write, publish) && !recordsSend.MatchString(write.Table+" "+j.Call(write.At()).Clauses)
			})
			if changes == nil {
				continue
			}
			r, write := j.Routine(a.Site.In), changes[0]
			f := rules.Undecided.At(a.Position, "undecided: %s publishes (%s) and then changes the rows of %s that it has read (%s); that is safe only if a later run repeats both after a failure",
				r.Display(), publish.Sink, write.Object(), write.Sink)
			f.Remedy = j.language.OutboxRemedy(a.Site) + OrException
			f.Subject, f.Path, f.Key = r.Subject(), string(a.Question), j.CallName(a.Site)
			f.Confidence, f.Related = link.High.String(), slices.Concat(write.Chain(), publish.Chain())
			j.Findings = append(j.Findings, f)
			j.Answers = slices.DeleteFunc(j.Answers, func(other link.Answer) bool { return other.Position == a.Position && other.Question == a.Question })
			break
		}
	}
}

// changesRowsRead reports whether an effect writes state after a publish, in a table that was read before the publish.
func changesRowsRead(write, publish *link.Effect) bool {
	feeds := func(read *link.Effect) bool {
		return read.Kind == catalog.Read && read.Table == write.Table && Precedes(read, publish)
	}
	return write.IsWrite() && Precedes(publish, write) && EffectsOf(publish.Site.In, feeds) != nil
}
