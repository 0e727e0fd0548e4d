package decide

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/internal/text"
)

// JoinRemote sets q.Remote to the versions of a remote registry that q.New must be
// compared with besides q.Old. Versions are matched by content, never by number.
// It reports whether the registry has q.New already.
func (q *Question) JoinRemote(ctx context.Context, remote []*evctl.Schema) (registered bool) {
	q.Remote, q.remoteIsLatest = nil, false
	if len(remote) == 0 {
		return false
	}
	keys, unread := map[sameschema.Digest]bool{}, len(q.Old)
	inGit := func(key sameschema.Digest) bool { // reads no further back than the registry reaches
		for ; !keys[key] && unread > 0; unread-- {
			keys[sameschema.Key(ctx, q.Old[unread-1])] = true
		}
		return keys[key]
	}
	proposed, end := sameschema.Key(ctx, q.New), len(remote)
	shared := make([]bool, len(remote))
	for i, v := range remote {
		switch key := sameschema.Key(ctx, v); {
		case key == proposed: // git catches up: later versions were checked against this one
			registered, shared[i], end = true, true, i
		case inGit(key):
			shared[i], end = true, len(remote)
		}
	}
	for i, v := range remote[:end] {
		if latest := i == end-1; !shared[i] && !v.Retired && (q.Mode.All || latest) {
			q.Remote, q.remoteIsLatest = append(q.Remote, WithMessage(ctx, v, q.New.Message)), latest
		}
	}
	return registered
}

// WithMessage returns a Protobuf version as standing for a message, unless the
// version does not declare that message.
func WithMessage(ctx context.Context, v *evctl.Schema, message string) *evctl.Schema {
	if v.Format != evctl.Protobuf || v.Message == message {
		return v
	}
	other := *v
	other.Message = message
	if file, err := protobuf.Compile(ctx, &other); err == nil {
		if _, declared := file.Subject(); declared {
			return &other
		}
	}
	return v
}

// addRemote compares with the remote versions in a question of their own, because
// their numbers may also be those of other versions in git.
func (a *Answer) addRemote(ctx context.Context, decider evctl.Decider) error {
	q := a.question
	if len(q.Remote) == 0 || a.Verdict == evctl.Invalid {
		return nil
	}
	q.Old, q.Remote = slices.Clone(q.Remote), nil
	if !q.remoteIsLatest {
		q.Old = append(q.Old, q.New) // renames are only looked for in the latest version
	}
	remote, err := q.Ask(ctx, decider)
	if err != nil {
		return err
	}
	a.Verdict = worse(a.Verdict, remote.Verdict)
	if a.Unchecked == "" {
		a.Unchecked = remote.Unchecked
	}
	a.remote, a.Cached = &remote, a.Cached && remote.Cached
	a.Skipped, a.Strict = append(a.Skipped, remote.Skipped...), mergeRemote(a.Strict, remote.Strict)
	return nil
}

// mergeRemote adds the findings about remote versions, and says whose versions break.
func mergeRemote(findings, remote []evctl.Finding) []evctl.Finding {
	key := func(f evctl.Finding) string { return f.ID() + string(f.Direction) + f.Position.File }
	index := map[string]int{}
	for i, f := range findings {
		index[key(f)] = i
	}
	for _, f := range remote {
		versions := f.Breaks
		if len(versions) == 0 && f.Old != nil {
			versions = []int{f.Old.Version}
		}
		whose := versionList(versions) + " in the registry"
		i, both := index[key(f)]
		switch {
		case !both && len(versions) == 0:
			findings = append(findings, f)
		case !both:
			findings = append(findings, annotated(f, whose))
		case len(f.Breaks) > 0:
			git := findings[i]
			merged := annotated(git, versionList(git.Breaks)+" in git, "+whose)
			merged.Severity, merged.Breaks = max(git.Severity, f.Severity), union(git.Breaks, f.Breaks)
			if len(f.Consumers) > 0 {
				merged.Consumers = union(git.Consumers, f.Consumers)
			}
			for k, side := range f.ByDirection() {
				if k < len(merged.Sides) {
					merged.Sides[k].Breaks = union(merged.Sides[k].Breaks, side.Breaks)
				}
			}
			findings[i] = merged
		}
	}
	return findings
}

func annotated(f evctl.Finding, whose string) evctl.Finding {
	f.Message, f.Sides = f.Message+" ("+whose+")", slices.Clone(f.Sides)
	for i := range f.Sides {
		f.Sides[i].Message += " (" + whose + ")"
	}
	return f
}

func union[T int | string](a, b []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func versionList(versions []int) string {
	return text.Plural(len(versions), "version ", "versions ") + strings.ReplaceAll(strings.Trim(fmt.Sprint(versions), "[]"), " ", ", ")
}
