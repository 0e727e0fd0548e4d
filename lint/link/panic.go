package link

// This file treats the code that runs only after recover as a failure path.

import (
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// followsPanic reports whether an effect is a write or a publish that happens only after a panic,
// because of a test of recover at any call in its call chain.
func (e *Effect) followsPanic() bool {
	if e.Kind != catalog.Publish && !e.IsWrite() {
		return false
	}
	for ; e != nil; e = e.Next {
		if e.Site.Notes[note.AfterPanic] != "" {
			return true
		}
	}
	return false
}

// pathByPanic returns onFailure if exactly one of two effects happens only after a panic.
func pathByPanic(a, b *Effect) path {
	if a.followsPanic() != b.followsPanic() {
		return onFailure
	}
	return common
}
