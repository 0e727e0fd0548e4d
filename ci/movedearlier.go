package ci

import (
	"bytes"
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/registry/dir"
)

// A turn is a state of a file that gained or lost a top-level Protobuf message.
type turn struct {
	subject, message, file string
	commit                 string // empty for the change
	gained                 bool
}

// A pastMove is a turn in which the message came from another file, or went to one.
type pastMove struct {
	turn
	other    string
	before   string // the last commit at which the former file had the message
	returned bool   // the message was deleted in between
}

// protobufSubjects returns the subjects to look at that are Protobuf files edited in place.
func (s *sides) protobufSubjects(ctx context.Context) []string {
	return slices.DeleteFunc(slices.Clone(s.looksAt()), func(subject string) bool {
		if !s.current.InPlace(subject) {
			return true
		}
		now, err := s.current.Get(ctx, evctl.SchemaRef{Subject: subject})
		return err != nil || now.Format != evctl.Protobuf
	})
}

// pastMoves returns the moves of messages into and out of the subjects that a commit publishes.
// With the change's files in current, a message that the change brings back counts too.
func (r *run) pastMoves(ctx context.Context, published, current *dir.Registry, tip string, subjects []string) (moves []pastMove, err error) {
	if tip == "" {
		return nil, nil
	}
	if layout := r.publishedLayout(); r.byTag() && len(subjects) > 0 { // a move counts from its commit, not its release
		layout.Tags = ""
		if published, err = dir.Published(ctx, r.scope.repo, tip, layout); err != nil {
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
	return r.scope.protoLog.moves(ctx, r.scope, protobufFolders(r.publishedLayout()), turns)
}

// turnsOf returns the last turn of each message.
func turnsOf(subject string, states []dir.State) (turns []turn) {
	var had []string
	var text []byte
	for _, state := range states {
		if state.Format != evctl.Protobuf || bytes.Equal(state.Text, text) {
			continue
		}
		has := protobuf.Read(state.Text).Messages
		for _, name := range slices.Concat(had, has) {
			if gained := slices.Contains(has, name); gained != slices.Contains(had, name) {
				turns = slices.DeleteFunc(turns, func(t turn) bool { return t.message == name })
				turns = append(turns, turn{subject, name, state.File, state.Commit, gained})
			}
		}
		had, text = has, state.Text
	}
	return turns
}

// formerStates returns the states that declare a message, oldest first: of a subject, and of
// the files from which the message moved there.
func (r *run) formerStates(ctx context.Context, published *dir.Registry, tip, subject, message string) (former []*evctl.Schema, _ error) {
	moves, err := r.pastMoves(ctx, published, nil, tip, []string{subject})
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(moves, func(m pastMove) bool { return m.gained && m.message == message }); at >= 0 {
		if former, err = r.statesBefore(ctx, moves[at]); err != nil {
			return nil, err
		}
	}
	states, err := published.States(ctx, subject)
	for _, state := range states {
		if slices.Contains(protobuf.Read(state.Text).Messages, message) {
			former = append(former, state.Schema)
		}
	}
	return former, err
}

// statesBefore is formerStates of the file that a message came from.
func (r *run) statesBefore(ctx context.Context, m pastMove) ([]*evctl.Schema, error) {
	layout := r.publishedLayout()
	if m.returned { // the paths may have changed since
		layout.Patterns = append(slices.Clip(layout.Patterns), dir.Pattern{Path: config.Literal(m.other), Subject: discover.LegalName(m.other)})
	}
	then, err := dir.Published(ctx, r.scope.repo, m.before, layout)
	if err != nil {
		return nil, err
	}
	subject, _ := then.SubjectOf(m.other)
	if !then.InPlace(subject) || subject == m.subject {
		return nil, nil
	}
	return r.formerStates(ctx, then, m.before, subject, m.message)
}
