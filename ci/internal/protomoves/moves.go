// Package protomoves follows Protobuf messages between files in git's history, also across a
// deletion. A message is known by its full name, wherever it is declared.
//
// A name without a package returns only within its folder. Findings name the earlier versions by
// the former subject's numbers.
package protomoves

import (
	"bytes"
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/registry/dir"
)

// A Finder follows messages through the history of a change's base branch.
type Finder struct {
	Change *change.Change
	Policy *policy.Policy
	Log    *Log // of that branch
}

// A turn is a state of a file that gained or lost a top-level Protobuf message.
type turn struct {
	Subject, Message, File string
	Commit                 string // empty for the change
	Gained                 bool
}

// A Move is a turn in which the message came from another file, or went to one.
type Move struct {
	turn
	other    string
	before   string // the last commit at which the former file had the message
	returned bool   // the message was deleted in between
}

// Moves returns the moves of messages into and out of the subjects that a commit publishes.
// With the change's files in current, a message that the change brings back counts too.
func (f Finder) Moves(ctx context.Context, published, current *dir.Registry, tip string, subjects []string) (moves []Move, err error) {
	if tip == "" {
		return nil, nil
	}
	if layout := f.Policy.PublishedLayout(); f.Policy.ByTag() && len(subjects) > 0 { // a move counts from its commit, not its release
		layout.Tags = ""
		if published, err = dir.Published(ctx, f.Change.Repo, tip, layout); err != nil {
			return nil, err
		}
		published.ReadHistories(ctx, subjects)
	}
	var turns []turn
	for _, subject := range subjects {
		var states []dir.State
		if published.InPlace(subject) {
			states, _ = published.States(ctx, subject) // judging the subject reports the error
		}
		if current != nil {
			if now, _ := current.States(ctx, subject); len(now) > 0 {
				states = append(states, dir.State{Schema: now[len(now)-1].Schema})
			}
		}
		turns = append(turns, turnsOf(subject, states)...)
	}
	if len(turns) == 0 {
		return nil, nil
	}
	return f.Log.moves(ctx, f.Change, protobufFolders(f.Policy.PublishedLayout()), turns)
}

// turnsOf returns the last turn of each message.
func turnsOf(subject string, states []dir.State) (turns []turn) {
	var had []string
	var text []byte
	for _, state := range states {
		if state.Format != evctl.Protobuf || bytes.Equal(state.Text, text) {
			continue
		}
		has := protobuf.TopMessages(state.Text)
		for _, name := range slices.Concat(had, has) {
			if gained := slices.Contains(has, name); gained != slices.Contains(had, name) {
				turns = slices.DeleteFunc(turns, func(t turn) bool { return t.Message == name })
				turns = append(turns, turn{subject, name, state.File, state.Commit, gained})
			}
		}
		had, text = has, state.Text
	}
	return turns
}

// FormerStates returns the states that declare a message, oldest first: of a subject, and of
// the files from which the message moved there.
func (f Finder) FormerStates(ctx context.Context, published *dir.Registry, tip, subject, message string) (former []*evctl.Schema, _ error) {
	moves, err := f.Moves(ctx, published, nil, tip, []string{subject})
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(moves, func(m Move) bool { return m.Gained && m.Message == message }); at >= 0 {
		if former, err = f.StatesBefore(ctx, moves[at]); err != nil {
			return nil, err
		}
	}
	states, err := published.States(ctx, subject)
	for _, state := range states {
		if slices.Contains(protobuf.TopMessages(state.Text), message) {
			former = append(former, state.Schema)
		}
	}
	return former, err
}

// StatesBefore is FormerStates of the file that a message came from.
func (f Finder) StatesBefore(ctx context.Context, m Move) ([]*evctl.Schema, error) {
	layout := f.Policy.PublishedLayout()
	if m.returned { // the paths may have changed since
		layout.Patterns = append(slices.Clip(layout.Patterns), dir.Pattern{Path: config.Literal(m.other), Subject: discover.LegalName(m.other)})
	}
	then, err := dir.Published(ctx, f.Change.Repo, m.before, layout)
	if err != nil {
		return nil, err
	}
	subject, _ := then.SubjectOf(m.other)
	if !then.InPlace(subject) || subject == m.Subject {
		return nil, nil
	}
	return f.FormerStates(ctx, then, m.before, subject, m.Message)
}
