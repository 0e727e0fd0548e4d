package ci

import (
	"context"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// A turn is a published state of a file that gained or lost a top-level Protobuf message.
type turn struct {
	subject, message, file string
	commit, before         string // before is the first parent
	gained                 bool
}

// A pastMove is a turn in which the message came from another file, or went to one.
type pastMove struct {
	turn
	other string
}

// maxSearched is the number of Protobuf files in one commit above which a moved message is
// looked for in its own folder only.
const maxSearched = 100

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
func (r *run) pastMoves(ctx context.Context, published *dir.Registry, tip string, subjects []string) (moves []pastMove, err error) {
	if layout := r.publishedLayout(); r.byTag() && len(subjects) > 0 { // a move counts from its commit, not its release
		layout.Tags = ""
		if published, err = dir.Published(ctx, r.scope.repo, tip, layout); err != nil {
			return nil, err
		}
		published.ReadHistories(ctx, subjects)
	}
	var turns []turn
	for _, subject := range subjects {
		if published.InPlace(subject) {
			states, _ := published.States(ctx, subject) // judging the subject reports the error
			turns = append(turns, turnsOf(subject, states)...)
		}
	}
	if len(turns) == 0 {
		return nil, nil
	}
	positions, err := git.Positions(ctx, r.scope.repo, r.scope.tip)
	if err != nil {
		return nil, err
	}
	line, earlier := make([]string, len(positions)+1), map[string]string{}
	for commit, at := range positions {
		line[at] = commit
	}
	for i, t := range turns {
		if turns[i].before = line[max(positions[t.commit]-1, 0)]; turns[i].before != "" {
			earlier[t.commit] = turns[i].before
		}
	}
	diffs, err := git.Diffs(ctx, r.scope.repo, earlier)
	for commit, edits := range diffs {
		diffs[commit] = slices.DeleteFunc(edits, func(e git.Edit) bool {
			format, _ := schemafile.FormatOf(e.Path)
			return format != evctl.Protobuf
		})
	}
	declared := map[string][]string{"": nil} // by blob
	declares := func(blob, message string) bool {
		if _, known := declared[blob]; !known {
			text, _ := r.scope.repo.Blob(blob) // without it, the message has not moved
			declared[blob] = protobuf.Read(text).Messages
		}
		return slices.Contains(declared[blob], message)
	}
	for _, t := range turns {
		edits := diffs[t.commit]
		at := slices.IndexFunc(edits, func(e git.Edit) bool {
			if !t.gained {
				e.Old, e.New = e.New, e.Old
			}
			return (len(edits) <= maxSearched || path.Dir(e.Path) == path.Dir(t.file)) && e.Path != t.file &&
				declares(e.Old, t.message) && !declares(e.New, t.message)
		})
		if at >= 0 {
			moves = append(moves, pastMove{t, edits[at].Path})
		}
	}
	return moves, err
}

// turnsOf returns the last turn of each message.
func turnsOf(subject string, states []dir.State) (turns []turn) {
	var had []string
	version := 0
	for _, state := range states {
		if state.Format != evctl.Protobuf || state.Version == version {
			continue
		}
		has := protobuf.Read(state.Text).Messages
		for _, name := range slices.Concat(had, has) {
			if gained := slices.Contains(has, name); gained != slices.Contains(had, name) {
				turns = slices.DeleteFunc(turns, func(t turn) bool { return t.message == name })
				turns = append(turns, turn{subject, name, state.File, state.Commit, "", gained})
			}
		}
		had, version = has, state.Version
	}
	return turns
}

// maxMoves bounds the files through which one message is followed.
const maxMoves = 8

// formerStates returns the states that declare a message, oldest first: of a subject, and of
// the files from which the message moved there.
func (r *run) formerStates(ctx context.Context, published *dir.Registry, tip, subject, message string, depth int) (former []*evctl.Schema, _ error) {
	moves, err := r.pastMoves(ctx, published, tip, []string{subject})
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(moves, func(m pastMove) bool { return m.gained && m.message == message }); at >= 0 && depth < maxMoves {
		if former, err = r.statesBefore(ctx, moves[at], depth+1); err != nil {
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
func (r *run) statesBefore(ctx context.Context, m pastMove, depth int) ([]*evctl.Schema, error) {
	then, err := dir.Published(ctx, r.scope.repo, m.before, r.publishedLayout())
	if err != nil {
		return nil, err
	}
	subject, _ := then.SubjectOf(m.other)
	if !then.InPlace(subject) || subject == m.subject {
		return nil, nil
	}
	return r.formerStates(ctx, then, m.before, subject, m.message, depth)
}
