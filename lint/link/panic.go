package link

import "github.com/evctl/evctl/lint/internal/note"

// This file treats the code that runs only after recover as a failure path:
//
//	defer func() { if recover() != nil { publish(crashed) } }()

// followsPanic reports whether an effect is a write or a publish that happens only after a panic,
// because of a test of recover at any call in its call chain.
func (e *Effect) followsPanic() bool {
	if !e.isPublish() && !e.IsWrite() {
		return false
	}
	for ; e != nil; e = e.Next {
		if e.Site.hasNote(note.AfterPanic) {
			return true
		}
	}
	return false
}

// pathByPanic returns failurePath if exactly one of two effects happens only after a panic.
func pathByPanic(a, b *Effect) pathKind {
	if a.followsPanic() != b.followsPanic() {
		return failurePath
	}
	return successPath
}
