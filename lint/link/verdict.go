package link

import "fmt"

// A verdict says whether a publish is safe beside one write.
type verdict struct {
	grade
	write, publish *Effect
	reason, remedy string
}

// A grade ranks verdicts. A publish gets the highest grade among the writes of its function.
type grade int

const (
	unrelated grade = iota // no write stands beside the publish
	separate               // safe, because the two do not happen together, or the write changes no state
	safe                   // proved harmless, as in a read-only transaction
	relayed                // safe if a relay drains the table of the write
	undecided              // neither proved safe nor shown to be unsafe
	unsafe                 // a dual write, or a publish before the commit
)

// The remedies of undecided verdicts.
const (
	useOutbox = "insert the event into an outbox in the transaction of the write; " +
		"if the two may disagree, file an exception"
	declareCall   = "declare what the call does in lint.sinks or with a directive; see evctl explain lint/undecided"
	declareOutbox = "if a relay elsewhere drains the table, " +
		"declare the function that writes it with //evctl:outbox; see evctl explain lint/undecided"
	declareReadOnly = "begin the transaction as read-only, or publish through an outbox"
)

// verdictOn returns a verdict on a write. In the reason, %s stands for a description of the write.
func verdictOn(write *Effect, g grade, reason string) verdict {
	v := verdict{grade: g, write: write, reason: fmt.Sprintf(reason, describeWrite(write))}
	if g == undecided {
		v.remedy = useOutbox
	}
	return v
}

func describeWrite(write *Effect) string {
	if write.MayWrite() {
		return fmt.Sprintf("a call that may write (%s)", write.Sink)
	}
	return fmt.Sprintf("the write of %s (%s)", write.Object(), write.Sink)
}

// worse returns the verdict with the higher grade or, if both are unsafe, the verdict with the surer write.
// In a tie it returns a. If both are unsafe, both must have a write; pairing.judge sees to that.
func worse(a, b verdict) verdict {
	bothUnsafe := a.grade == unsafe && b.grade == unsafe
	if bothUnsafe && b.write.Confidence > a.write.Confidence {
		return b
	}
	if b.grade > a.grade {
		return b
	}
	return a
}

// answer turns a verdict that is not unsafe into an answer. Drained holds the tables that some relay drains.
func (v verdict) answer(drained map[string]bool) Answer {
	restsOnName := v.grade == relayed && v.write.byName
	if restsOnName && !drained[v.write.Table] {
		v.grade, v.remedy = undecided, declareOutbox
		v.reason = "only a name says that " + describeWrite(v.write) + " goes to an outbox, and no relay drains it"
	}
	verb := "publishes"
	if v.publish.MayPublish() {
		verb = "may publish"
	}
	site := v.publish.Site
	a := Answer{
		Question: PublishQuestion,
		Position: site.Pos,
		Subject:  site.In.Subject(),
		Safe:     v.grade != undecided,
		Reason:   fmt.Sprintf("%s %s (%s); %s", site.In.Name, verb, v.publish.Sink, v.reason),
		Remedy:   v.remedy,
	}
	return a.Showing(v.write.Chain(), v.publish.Chain())
}
