package publish

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// A pulled is one subject of the remote registry.
type pulled struct {
	name, theirs string
	versions     []*evctl.Schema
	mode         *evctl.Mode     // nil if evctl has no such mode
	deleted      []*evctl.Schema // the deleted versions after them
	held         []*evctl.Schema // the repository's versions
	numbers      map[int]int     // local version by remote version
	added        []*evctl.Schema // the versions that get a file
}

// A puller reads everything before anything is written.
type puller struct {
	matcher
	cfg      *config.Config
	local    *dir.Registry
	remote   sources.Remote // by the registry's own names
	names    *sources.Names
	subjects map[string]*pulled // by the remote name
	notes    []string
}

// Pull writes the remote registry's subjects into the embedded layout, and a line for
// each that changed and a summary to out. It adds versions under the registry's numbers,
// and never changes or removes one. If the registry cannot be read to the end, nothing is written.
func Pull(ctx context.Context, cfg *config.Config, out io.Writer, progress Progress) (err error) {
	if _, err := openRemote(cfg); err != nil {
		return err
	}
	if cfg.Registry.Name == "" {
		return usage.Errorf("set registry.name in evctl.yaml, such as events", "the registry has no name")
	}
	layout, err := sources.Embedded(cfg)
	if err != nil {
		return err
	}
	cfg.Registry.Dir = layout.Dir
	local, close, err := sources.OpenLocal(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, close()) }()
	remote, err := sources.OpenVerbatim(cfg.Registry)
	if err != nil {
		return err
	}
	p := &puller{cfg: cfg, local: local, remote: remote, subjects: map[string]*pulled{},
		names: sources.NamesOf(cfg.Registry.SubjectName, local)}
	if err := p.read(ctx, progress); err != nil {
		return err
	}
	folders, err := p.folders(ctx)
	if err != nil {
		return err
	}
	if err := writeFolders(filepath.Join(cfg.Root, filepath.FromSlash(p.root())), folders); err != nil {
		return err
	}
	versions := 0
	for _, f := range folders {
		versions += f.versions
		escape.Linef(out, "%s: %s", path.Join(p.root(), f.name), f.summary)
	}
	for _, note := range p.notes {
		escape.Linef(out, "%s", note)
	}
	escape.Linef(out, "pulled %s from %s: %d of %s changed", countVersions(versions), sources.Host(cfg.Registry),
		len(folders), text.Count(len(p.subjects), "subject", "subjects"))
	return nil
}

func (p *puller) root() string { return path.Join(p.cfg.Registry.Dir, p.cfg.Registry.Name) }

func (p *puller) notef(format string, args ...any) {
	p.notes = append(p.notes, fmt.Sprintf(format, args...))
}

// read fetches the subjects that fit the subject name template, and those that they refer to.
func (p *puller) read(ctx context.Context, progress Progress) error {
	all, err := p.remote.RemoteSubjects(ctx)
	if err != nil {
		return err
	}
	others := map[string]bool{}
	var wanted []string
	for _, theirs := range all {
		if _, fits := p.names.Ours(theirs); fits {
			wanted = append(wanted, theirs)
		} else {
			others[theirs] = true
		}
	}
	if len(wanted) == 0 && len(all) > 0 {
		return usage.Errorf("correct registry.subject-name in evctl.yaml", "none of the registry's subjects, such as %s, fits %s", all[0], p.cfg.Registry.SubjectName)
	}
	for len(wanted) > 0 {
		batch, err := p.readSubjects(ctx, wanted, progress)
		if err != nil {
			return err
		}
		wanted = nil
		for _, s := range batch {
			for _, v := range s.versions {
				for _, name := range slices.Sorted(maps.Keys(v.Refs)) {
					if theirs := v.Refs[name].Subject; others[theirs] {
						delete(others, theirs)
						wanted = append(wanted, theirs)
					}
				}
			}
		}
	}
	if len(others) > 0 {
		p.notef("skipped %s outside registry.subject-name, such as %s", text.Count(len(others), "subject", "subjects"), slices.Min(slices.Collect(maps.Keys(others))))
	}
	return nil
}

func (p *puller) readSubjects(ctx context.Context, wanted []string, progress Progress) ([]*pulled, error) {
	var batch []*pulled
	for _, theirs := range wanted {
		batch = append(batch, &pulled{theirs: theirs, numbers: map[int]int{}})
		p.subjects[theirs] = batch[len(batch)-1]
	}
	notes := make([]string, len(batch))
	err := readEach(ctx, wanted, progress, func(ctx context.Context, i int) (err error) {
		notes[i], err = batch[i].read(ctx, p.remote)
		return err
	})
	p.notes = append(p.notes, slices.DeleteFunc(notes, func(note string) bool { return note == "" })...)
	return batch, err
}

func (s *pulled) read(ctx context.Context, remote sources.Remote) (note string, err error) {
	versions, err := remote.Versions(ctx, s.theirs)
	switch {
	case sources.IsUnreadable(err):
		return fmt.Sprintf("skipped %s: %v", s.theirs, err), nil
	case err != nil:
		return "", err
	case len(versions) == 0:
		return fmt.Sprintf("skipped %s: the registry returns no version under this name", s.theirs), nil
	}
	s.versions = versions
	if s.deleted, err = remote.DeletedAfter(ctx, s.theirs, lastNumber(versions)); err != nil {
		return "", err
	}
	mode, word, err := remote.Mode(ctx, s.theirs)
	switch {
	case err == nil:
		s.mode = &mode
	case word != "":
		return fmt.Sprintf("%s keeps the configured mode: evctl has no mode %s", s.theirs, word), nil
	case !sources.IsNoMode(err):
		return "", err
	}
	return "", nil
}

// folders returns what is to be written, by name.
func (p *puller) folders(ctx context.Context) ([]folder, error) {
	var subjects []*pulled
	for _, theirs := range slices.Sorted(maps.Keys(p.subjects)) {
		if s := p.subjects[theirs]; len(s.versions) > 0 {
			subjects = append(subjects, s)
		}
	}
	if err := p.name(ctx, subjects); err != nil {
		return nil, err
	}
	differs := false
	for _, s := range subjects {
		if err := p.number(ctx, s); err != nil {
			return nil, fmt.Errorf("%s: %w", s.theirs, err)
		}
		if note := p.otherNumbers(ctx, s.held, s.versions); note != "" && isEmbedded(p.cfg, s.name, s.held) {
			differs = true
			p.notef("warning: %s", note)
		}
	}
	if differs {
		p.notef("%s", renumber)
	}
	p.skipUnpinned(subjects)
	subjects = slices.DeleteFunc(subjects, func(s *pulled) bool { return !isEmbedded(p.cfg, s.name, s.held) || len(s.held)+len(s.added) == 0 })
	var folders []folder
	for _, s := range subjects {
		f, err := p.folderOf(ctx, s)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.theirs, err)
		}
		if len(f.files) > 0 {
			folders = append(folders, f)
		}
	}
	return folders, nil
}
