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
	numbers      map[int]int     // local version by remote version
	added        []*evctl.Schema // the versions that get a file
}

// A puller reads everything before anything is written.
type puller struct {
	matcher
	cfg      *config.Config
	local    *dir.Registry
	remote   sources.Remote
	names    *names
	subjects map[string]*pulled // by the remote name
	notes    []string
}

// Pull writes the remote registry's subjects into the embedded layout, and a line for
// each that changed and a summary to out. It adds versions, and never changes or
// removes one. If the registry cannot be read to the end, nothing is written.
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
	remote, err := openRemote(cfg, local)
	if err != nil {
		return err
	}
	p := &puller{cfg: cfg, local: local, remote: remote, subjects: map[string]*pulled{},
		names: newNames(sources.NamesOf(cfg.Registry.SubjectName, local), local.Subjects())}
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
	for _, theirs := range slices.Backward(all) { // of names that differ in case, the lower-case one comes first
		if _, fits := p.names.naming.Ours(theirs); fits {
			wanted = append(wanted, theirs)
		} else {
			others[theirs] = true
		}
	}
	if len(wanted) == 0 && len(all) > 0 {
		return usage.Errorf("correct registry.subject-name in evctl.yaml", "none of the registry's subjects, such as %s, fits %s", all[0], p.names.naming)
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
					if theirs, _ := origin(v.Refs[name]); others[theirs] {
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
	var labels []string
	for _, theirs := range wanted {
		name, ok := p.names.assign(theirs)
		if !ok {
			p.notef("skipped %s: no folder can have this name", theirs)
			continue
		}
		batch, labels = append(batch, &pulled{name: name, theirs: theirs, numbers: map[int]int{}}), append(labels, theirs)
		p.subjects[theirs] = batch[len(batch)-1]
	}
	notes := make([]string, len(batch))
	err := readEach(ctx, labels, progress, func(ctx context.Context, i int) (err error) {
		notes[i], err = batch[i].read(ctx, p.remote)
		return err
	})
	p.notes = append(p.notes, slices.DeleteFunc(notes, func(note string) bool { return note == "" })...)
	return batch, err
}

func (s *pulled) read(ctx context.Context, remote sources.Remote) (note string, err error) {
	versions, err := remote.Versions(ctx, s.name)
	if sources.IsUnknownFormat(err) {
		return fmt.Sprintf("skipped %s: %v", s.theirs, err), nil
	}
	if s.versions = versions; err != nil || len(versions) == 0 {
		return "", err
	}
	mode, word, err := remote.Mode(ctx, s.name)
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
		s := p.subjects[theirs]
		writable, err := p.number(ctx, s)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", theirs, err)
		}
		if writable {
			subjects = append(subjects, s)
		}
	}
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

// number gives the remote versions their local numbers, which have no gaps. A version
// is added only if it can come last: nothing later is local yet, and it has the
// subject's format. It reports whether the subject belongs in the embedded layout.
func (p *puller) number(ctx context.Context, s *pulled) (bool, error) {
	local, err := p.local.Versions(ctx, s.name)
	if err != nil || len(s.versions) == 0 {
		return false, err
	}
	format, next, folder := s.versions[len(s.versions)-1].Format, 1, path.Join(p.root(), s.name)
	embedded := !sources.Layout(p.cfg).Excludes(folder)
	if len(local) > 0 {
		last := local[len(local)-1]
		format, next, embedded = last.Format, last.Version+1, path.Dir(last.File) == folder
	}
	first := 0
	for i, v := range s.versions {
		if have := p.find(ctx, local, v); have != nil {
			s.numbers[v.Version], first = have.Version, i+1
		} else if v.Format != format || !embedded {
			first = i + 1
		}
	}
	s.added = s.versions[first:]
	for i, v := range s.added {
		s.numbers[v.Version] = next + i
	}
	switch missing := countVersions(len(s.versions) - len(s.numbers)); {
	case len(s.versions) == len(s.numbers):
	case embedded:
		p.notef("skipped %s of %s: older than a local version, or in another format", missing, s.theirs)
	default:
		p.notef("skipped %s of %s: the subject is excluded, or has another layout", missing, s.theirs)
	}
	return embedded, nil
}
