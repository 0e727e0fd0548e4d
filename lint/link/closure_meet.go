package link

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// This file moves a meet from a helper to the closures of the helper's users, so that each user has a finding:
//
//	func run(w Work) { after := w.Do(tx); tx.Commit(); after() }  // the write and the publish meet here
//	run(Work{Do: func(tx) { save(tx); return func() { publish() } }}) // the finding stands here
//
// Users may share a named function or a method, so its finding stands at the call that passes it to the helper.

// splitByClosure returns the meets that stay in their functions, and the meets that move into closures.
// A moved meet points into the given list.
func splitByClosure(g *callGraph, meets []Meet) (kept, moved []Meet) {
	for i, m := range meets {
		var own []*Effect
		var ofUsers []Meet
		for _, publish := range append([]*Effect{m.Publish}, m.Others...) {
			users, isComplete := meets[i].ofUsers(g, publish)
			if !isComplete {
				own = append(own, publish)
			}
			ofUsers = append(ofUsers, users...)
		}
		ofUsers = slices.DeleteFunc(ofUsers, func(user Meet) bool { return user.Write == nil && !user.InTx })
		moved = append(moved, mergeByCall(ofUsers)...)
		if len(own) > 0 {
			m.Publish, m.Others = own[0], own[1:]
			kept = append(kept, m)
		}
	}
	return kept, moved
}

// ofUsers returns the meet of one publish for each user that supplies the publish, and whether no other user may.
func (m *Meet) ofUsers(g *callGraph, publish *Effect) (users []Meet, isComplete bool) {
	if publish.closureCall == nil {
		return nil, false
	}
	publisher := publish.closureCall.In
	if publisher.isClosure() {
		if !m.isHelperOf(publisher) {
			return nil, false
		}
		return []Meet{m.inClosure(publish)}, true
	}
	isComplete = true
	for _, call := range m.Callers {
		passed := g.funcsWithin(append([]effects.Value{call.Recv}, call.Args...), call.In)
		isComplete = isComplete && len(passed) > 0
		if slices.Contains(passed, publisher) || slices.Contains(g.resultsOf(passed...), publisher) {
			outer := *publish
			outer.Site, outer.Next = call, publish
			write := m.writeFor(func(f *Func) bool { return slices.Contains(passed, f) })
			users = append(users, Meet{Func: call.In, Write: write, Publish: &outer, InTx: m.InTx, helper: m})
		}
	}
	return users, isComplete && len(users) > 0
}

// funcsWithin returns the functions that some values name, also in their fields.
func (g *callGraph) funcsWithin(values []effects.Value, in *Func) (funcs []*Func) {
	for _, v := range values {
		if v.Kind == effects.FuncRef {
			funcs = append(funcs, g.funcsNamedBy(v, in)...)
		} else {
			funcs = append(funcs, g.funcsWithin(v.Parts, in)...)
		}
	}
	return funcs
}

func (f *Func) sharesDeclaration(other *Func) bool { return inSameDeclaration(f.Key, other.Key) }

// isHelperOf reports whether the function that contains a closure uses the meet's function: it supplies
// the write too, or calls that function. A subscriber of an in-process bus does neither, so each sender keeps its meet.
func (m Meet) isHelperOf(closure *Func) bool {
	if inSameDeclaration(m.Key, closure.Key) || closure.Name == "main" { // main calls everything
		return false
	}
	for _, s := range m.Sites {
		if write, _ := s.writeOfUser(closure.sharesDeclaration); write != nil {
			return true
		}
	}
	seen := map[*Func]bool{}
	var leadsToUser func(*Site) bool
	leadsToUser = func(call *Site) bool {
		if seen[call.In] {
			return false
		}
		seen[call.In] = true
		return inSameDeclaration(call.In.Key, closure.Key) || slices.ContainsFunc(call.In.Callers, leadsToUser)
	}
	return slices.ContainsFunc(m.Callers, leadsToUser)
}

// inClosure returns the meet of one publish, as the closure on its call chain sees it.
func (m *Meet) inClosure(publish *Effect) Meet {
	inner := *publish
	for inner.Site != publish.closureCall {
		inner = *inner.Next
	}
	inner.Confidence = publish.Confidence
	closure := inner.Site.In
	return Meet{Func: closure, Write: m.writeFor(closure.sharesDeclaration), Publish: &inner, InTx: m.InTx, helper: m}
}

// writeFor returns the write that goes with a user's publish: that of the same user, or else that of the helper.
// It returns nil if only other users write.
func (m Meet) writeFor(isOfUser func(*Func) bool) (ofHelper *Effect) {
	for _, write := range m.effectsWhere((*Effect).IsWrite) {
		dependsOnUser := false
		for e := write; e != nil; e = e.Next {
			ofUser, runsUser := e.Site.writeOfUser(isOfUser)
			if ofUser != nil {
				return ofUser
			}
			dependsOnUser = dependsOnUser || runsUser
		}
		if !dependsOnUser {
			ofHelper = cmp.Or(ofHelper, write)
		}
	}
	return ofHelper
}

// writeOfUser looks at the site's targets that one user supplies.
// It returns their first write or nil, and whether there is such a target.
func (s *Site) writeOfUser(isOfUser func(*Func) bool) (write *Effect, hasTarget bool) {
	for _, t := range s.Targets {
		if t.Concrete || !isOfUser(t.Func) { // a concrete target is the same for all users
			continue
		}
		hasTarget = true
		if i := slices.IndexFunc(t.Effects, func(e *Effect) bool { return e.IsWrite() || e.MayWrite() }); i >= 0 {
			return t.Effects[i], true
		}
	}
	return nil, hasTarget
}
