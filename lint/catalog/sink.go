package catalog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/text/suggest"
)

// A Sink is an entry as a configuration writes it.
type Sink struct {
	Match  string            `yaml:"match"`  // the function, as go/types names it
	Effect string            `yaml:"effect"` // its effects, joined by commas; publish if empty
	Args   map[Role]Argument `yaml:"args"`
}

// An Argument counts arguments from 0, or is [Receiver].
type Argument int

// UnmarshalText reads a number, or recv.
func (a *Argument) UnmarshalText(text []byte) error {
	if string(text) == "recv" {
		*a = Receiver
		return nil
	}
	index, err := strconv.Atoi(string(text))
	if err != nil || index < 0 {
		return fmt.Errorf("%q is not a valid argument: want a zero-based index or recv", text)
	}
	*a = Argument(index)
	return nil
}

// Entry converts the sink to an entry. An error says how to correct the sink.
// The caller that loads the code must check the entry against the function, with [Entry.Check].
func (s Sink) Entry() (Entry, error) {
	if !isName(s.Match) {
		return Entry{}, fmt.Errorf("match %q, want a function like example.com/bus.Emit or (*example.com/bus.Client).Emit", s.Match)
	}
	// A receiver without a pointer may be an interface, whose implementers count.
	mayBeInterface := strings.HasPrefix(s.Match, "(") && !strings.HasPrefix(s.Match, "(*")
	e := Entry{Func: s.Match, Interface: mayBeInterface, Args: map[Role]int{}, Notes: map[string]string{}}
	if s.Effect == "" {
		s.Effect = string(Publish)
	}
	for name := range strings.SplitSeq(s.Effect, ",") {
		name = strings.TrimSpace(name)
		if err := checkKnown("effect", name, effects()); err != nil {
			return Entry{}, err
		}
		e.Effects = append(e.Effects, Effect(name))
	}
	for role, index := range s.Args {
		if err := checkKnown("argument", string(role), roles()); err != nil {
			return Entry{}, err
		}
		e.Args[role] = int(index)
	}
	return e, nil
}

// isName reports whether a text has the form PATH.Func, (PATH.Type).Method or (*PATH.Type).Method.
func isName(text string) bool {
	rest, hasReceiver := strings.CutPrefix(text, "(")
	if !hasReceiver {
		return isQualified(text)
	}
	receiver, method, _ := strings.Cut(rest, ").")
	isMethodName := method != "" && !strings.ContainsAny(method, "./()* ")
	return isMethodName && isQualified(strings.TrimPrefix(receiver, "*"))
}

// isQualified reports whether a text has the form PATH.Name.
func isQualified(text string) bool {
	dot := strings.LastIndexByte(text, '.')
	hasBothParts := 0 < dot && dot < len(text)-1
	return hasBothParts && strings.LastIndexByte(text, '/') < dot && !strings.ContainsAny(text, "()* ")
}

// checkKnown returns an error, with a suggestion, unless a name is among the known names.
func checkKnown(what, name string, among []string) error {
	if slices.Contains(among, name) {
		return nil
	}
	hint := suggest.Hint(name, among)
	if hint == "" {
		hint = ": want one of " + strings.Join(among, ", ")
	}
	return fmt.Errorf("unknown %s %q%s", what, name, hint)
}

// Directive returns the effect that //evctl:NAME above an interface's method
// stands for. An error says which there are.
func Directive(name string) (Effect, error) {
	switch name {
	case "publish":
		return Publish, nil
	case "outbox":
		return Outbox, nil
	case "store":
		return Write, nil
	}
	return "", checkKnown("directive", name, []string{"outbox", "publish", "store"})
}

func effects() []string {
	return texts(Ack, AutoAck, Await, Begin, BindTx, CacheGuard, CacheRead, CacheWrite, Commit, Consume, Consumer, DeriveID, Fetch, Group,
		HandOff, Handler, ManualAck, Middleware, Mutate, Nack, NewID, NewOrderedID, OpenTable, Outbox, OutboxPublisher, Prepare, Publish, Query,
		RPC, Read, ReadKey, Request, Retry, RetrySend, Rollback, Route, Run, RunTx, SQLText, Send, SendOnce, SetBody, SetKey, WrapPublisher, WrapRequest, Write)
}

func roles() []string {
	return texts(Auto, Command, Func, Key, Message, Method, Path, Publisher, Req, SQL, Table, Topic, Tx, Value)
}

func texts[S ~string](values ...S) []string {
	out := make([]string, len(values))
	for i, v := range values {
		out[i] = string(v)
	}
	return out
}
