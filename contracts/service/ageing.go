package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// ageEvidence finds the evidence files and SARIF runs that are not about the service as it is now.
func (s *Service) ageEvidence(ctx context.Context) {
	var run input.Run
	if s.Org != nil {
		run = *hidden.Of(s.Org)
	}
	tree, read := run.Tree, hidden.Of(s)
	if tree.FS == nil {
		tree.FS = s.fsys
	}
	for name, proof := range read.Proofs {
		if proof.File != nil {
			proof.Outdated = s.outdated(ctx, tree, s.resolve(name), proof.File)
			if run.Caller.CapAge {
				proof.Outdated = cmp.Or(proof.Outdated, lapsed(proof.File.Time, run.Now))
			}
			read.Proofs[name] = proof
		}
	}
	for i := range s.Reports {
		r, folder := &s.Reports[i], path.Dir(s.File)
		changes, written, err := tree.ChangesSince(ctx, evidence.Run{File: r.File, Revisions: r.Revisions, Time: r.Time}, folder, s.filesFrom(folder))
		if r.Time, r.Outdated = cmp.Or(r.Time, written), cmp.Or(r.Outdated, stale(changes, err)); r.Outdated == "" && !r.Time.IsZero() && !run.Now.IsZero() {
			r.Outdated = lapsed(r.Time, run.Now)
		}
	}
}

// lapsed says why evidence of a time is past the default age, or returns "".
func lapsed(made, now time.Time) string {
	return evidence.Lapsed(made, now, evidence.DefaultAge, Duration{Duration: evidence.DefaultAge}.String())
}

// filesFrom returns the files that the contract names, relative to a folder.
func (s *Service) filesFrom(folder string) (names []string) {
	for _, file := range s.Files {
		names = append(names, evidence.Relative(folder, file))
	}
	return names
}

// outdated says why a test is not about the service as it is now, or returns "".
func (s *Service) outdated(ctx context.Context, tree evidence.Tree, file string, f *evidence.File) string {
	folder := path.Dir(s.File)
	if f.Folder != "" {
		folder = path.Join(path.Dir(file), f.Folder)
	}
	needed := []string{s.File}
	for _, name := range slices.Sorted(maps.Keys(s.Spec.Stores)) {
		if migrations := s.Spec.Stores[name].Migrations; migrations != "" {
			needed = append(needed, s.resolve(migrations))
		}
	}
	covered := slices.Concat([]string{"."}, f.Inputs, slices.Collect(maps.Keys(f.State)))
	for _, name := range needed {
		if !fs.ValidPath(folder) || !slices.ContainsFunc(covered, func(part string) bool {
			part = path.Join(folder, part)
			return part == "." || strings.HasPrefix(name+"/", part+"/")
		}) {
			return fmt.Sprintf("covers the folder %s, want one in the repository that holds %s", folder, name)
		}
	}
	if len(f.State) > 0 {
		now, err := tree.State(folder, f.Inputs)
		return stale(f.State.Changes(now), err)
	}
	// A file of release 0.2 has a digest of the code alone. Git tells the rest, if the clone has the history.
	if source, err := evidence.Digest(s.fsys, folder); err != nil || source != f.Source {
		return stale([]string{"the code or the migrations have"}, err)
	}
	changes, _, err := tree.ChangesSince(ctx, evidence.Run{File: file}, folder, s.filesFrom(folder))
	if errors.Is(err, evidence.ErrNoHistory) {
		return ""
	}
	return stale(changes, err)
}

func stale(changes []string, err error) string {
	if err != nil {
		return fmt.Sprintf("cannot be compared with the service (%v)", err)
	}
	return evidence.Stale(changes)
}

// Lacks reports whether the service is known to have no operation, topic or event type of a name.
func (s *Service) Lacks(item string) bool {
	_, listed := s.Spec.Operations[item]
	return !listed && item != s.Metadata.Name && len(s.Spec.Incomplete) == 0 && (s.API.State == Present || s.API.State == Absent) &&
		!slices.ContainsFunc(s.Operations(), func(o openapi.Operation) bool { return o.Name() == item || o.Method == "" && s.API.State == Present }) &&
		!slices.ContainsFunc(s.Spec.Consumes, func(c Subscription) bool { return c.Topic == item }) &&
		!slices.ContainsFunc(s.Spec.Publishes, func(p Publication) bool { return slices.Contains(p.Events, item) })
}
