package paved

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// This file finds how the library's parts, such as a relay or an inbox, are put to work.

// Runs reports whether the program calls Run on the part that a constructor makes. If the constructor of
// a receiver is not known, its call of Run counts for every part of that kind in the same command.
func (x *Index) Runs(constructor *link.Site) bool {
	return slices.ContainsFunc(x.sites[note.RoleRun], func(run *link.Site) bool {
		if known := x.Constructor(run); known != nil {
			return known.Pos == constructor.Pos
		}
		return runsPart(run, constructor.Notes[note.Part]) && !x.inOtherCommand(run, constructor)
	})
}

// runsPart reports whether a call of Run may start a part. One call through an interface can start several parts.
func runsPart(run *link.Site, part string) bool {
	return run.Notes[note.Part] == part || slices.ContainsFunc(run.Targets, func(t link.Target) bool {
		return t.Library && libraryNote(t, note.Part) == part
	})
}

// Constructor returns the site that made the receiver of a site, or nil if it is not known.
func (x *Index) Constructor(s *link.Site) *link.Site {
	call := x.funcs.Producer(operand(s, s.Recv))
	if call == nil || call.Notes[note.Role] != note.RoleNew {
		return nil
	}
	return call
}

// Deduplicates returns the site of an inbox's Handle that gets the messages of a call of Consume, or nil.
// The handler of Consume either calls inbox.Handle, or is that method value.
func (x *Index) Deduplicates(consume *link.Site) *link.Site {
	handlers := x.program.Registered(consume)
	for _, h := range handlers {
		if handle := x.Reaches(h, note.RoleHandle); handle != nil {
			return handle
		}
	}
	handlerIsKnown := consume.Roles[catalog.Func].Kind == effects.FuncRef && len(handlers) > 0
	if handlerIsKnown { // and it does not call Handle
		return nil
	}
	return x.handleValueFor(consume)
}

// handleValueFor returns the method value inbox.Handle that a call of Consume may be given, or nil. It prefers the last
// such value that precedes the call in the same function. Otherwise it takes the first one in the same command,
// which may arrive through a parameter or a field.
func (x *Index) handleValueFor(consume *link.Site) (found *link.Site) {
	for _, s := range x.sites[note.RoleHandle] {
		if isMethodValue := s.How == effects.Later; !isMethodValue {
			continue
		}
		precedesConsume := s.In == consume.In && s.Index < consume.Index
		isFirstInCommand := found == nil && !x.inOtherCommand(s, consume)
		if precedesConsume || isFirstInCommand {
			found = s
		}
	}
	return found
}
