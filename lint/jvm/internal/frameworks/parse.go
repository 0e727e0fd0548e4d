package frameworks

import (
	"fmt"
	"slices"
	"strings"
)

// A parser adds the lines of one file to a catalogue.
type parser struct {
	*Catalog
	prefix   string  // the current package
	current  []*Type // the types that the following indented lines describe
	extended bool    // the file has had the line "extended"
}

func (p *parser) line(line string) error {
	line, _, _ = strings.Cut(line, "#")
	words := strings.Fields(line)
	if len(words) == 0 {
		return nil
	}
	if slices.Equal(words, []string{"extended"}) {
		p.extended = true
		return nil
	}
	if len(words) == 1 {
		return fmt.Errorf("%s names nothing", words[0])
	}
	switch words[0] {
	case "artifact":
		p.Artifacts = append(p.Artifacts, words[1:]...)
	case "package":
		p.prefix = strings.ReplaceAll(words[1], ".", "/") + "/"
	case "type":
		p.open(words[1:])
	case "annotation":
		p.open(words[2:])
		return p.addRole(Role(words[1]))
	case "is":
		return p.addRole(Role(words[1]))
	default:
		return p.addMethods(Effect(words[0]), words[1:])
	}
	return nil
}

// open makes the named types of the current package the subject of the following lines.
func (p *parser) open(names []string) {
	p.current = nil
	for _, name := range names {
		p.current = append(p.current, p.entry(p.prefix+strings.ReplaceAll(name, ".", "/")))
	}
}

func (p *parser) addRole(role Role) error {
	roles := []Role{Transactional, InTransaction, Async, Listener, TxListener, ModuleListener, Lifecycle, Externalized, OutboxEvent,
		Publisher, SendsResult, Reply, Bean, Entity, Table, Repository, Statement, Modifying, Client, Consumer, WriteFailure, RequestOptions}
	if !slices.Contains(roles, role) {
		return fmt.Errorf("unknown role %q", role)
	}
	for _, t := range p.current {
		t.Roles = append(t.Roles, role)
	}
	return nil
}

func (p *parser) addMethods(effect Effect, patterns []string) error {
	effects := []Effect{None, Publish, PublishAsync, Outbox, Save, Insert, Update, Delete, Read, Execute, Query, Begin, End,
		RunTx, WrapTx, RunApart, Register, AfterCommit, OnFailure, Raise, Await, Ack, Reject, Broadcast, MayPublish, MayWrite, Cache,
		FillFirst, FillSecond, Pay, SetKey, NewOptions}
	if !slices.Contains(effects, effect) {
		return fmt.Errorf("unknown effect %q", effect)
	}
	for _, t := range p.current {
		for _, pattern := range patterns {
			t.Methods = append(t.Methods, Method{Pattern: pattern, Effect: effect, Extended: p.extended})
		}
	}
	return nil
}
