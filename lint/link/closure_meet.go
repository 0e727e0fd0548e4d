package link

import (
	"cmp"
	"slices"
)

// This file moves a meet from a helper to the closures of the helper's users, so that each user has a finding:
//
//	func run(w Work) { after := w.Do(tx); tx.Commit(); after() }  // the write and the publish meet here
//	run(Work{Do: func(tx) { save(tx); return func() { publish() } }}) // the finding stands here

// splitByClosure returns the meets that stay in their functions, and the meets that move into closures.
// A moved meet points into the given list.
func splitByClosure(meets []Meet) (kept, moved []Meet) {
	for i, m := range meets {
		var own []*Effect
		var ofUsers []Meet
		for _, publish := range append([]*Effect{m.Publish}, m.Others...) {
			if publish.closureCall == nil || !m.isHelperOf(publish.closureCall.In) {
				own = append(own, publish)
			} else if user := meets[i].inClosure(publish); user.Write != nil || user.InTx {
				ofUsers = append(ofUsers, user)
			}
		}
		moved = append(moved, mergeByCall(ofUsers)...)
		if len(own) > 0 {
			m.Publish, m.Others = own[0], own[1:]
			kept = append(kept, m)
		}
	}
	return kept, moved
}

// isHelperOf reports whether the function that contains a closure uses the meet's function: it supplies
// the write too, or calls that function. A subscriber of an in-process bus does neither, so each sender keeps its meet.
func (m Meet) isHelperOf(closure *Func) bool {
	if inSameDeclaration(m.Key, closure.Key) || closure.Name == "main" { // main calls everything
		return false
	}
	for _, s := range m.Sites {
		if write, _ := s.writeSuppliedWith(closure); write != nil {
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
	return Meet{Func: closure, Write: m.writeFor(closure), Publish: &inner, InTx: m.InTx, helper: m}
}

// writeFor returns the write that goes with a closure's publish: that of the same user, or else that of the helper.
// It returns nil if only other users write.
func (m Meet) writeFor(closure *Func) (ofHelper *Effect) {
	for _, write := range m.effectsWhere((*Effect).IsWrite) {
		dependsOnUser := false
		for e := write; e != nil; e = e.Next {
			ofUser, runsUser := e.Site.writeSuppliedWith(closure)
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

// writeSuppliedWith looks at the site's targets that are in the declaration of a closure.
// It returns their first write or nil, and whether there is such a target.
func (s *Site) writeSuppliedWith(closure *Func) (write *Effect, hasTarget bool) {
	for _, t := range s.Targets {
		if t.Concrete || !inSameDeclaration(t.Key, closure.Key) { // a concrete target is the same for all users
			continue
		}
		hasTarget = true
		if i := slices.IndexFunc(t.Effects, func(e *Effect) bool { return e.IsWrite() || e.MayWrite() }); i >= 0 {
			return t.Effects[i], true
		}
	}
	return nil, hasTarget
}
