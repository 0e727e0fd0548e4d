package dir

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
)

const settingsName = "subject.yaml"

// embedded returns the subject that a file of the embedded layout belongs to,
// and the file's name in the subject's folder.
func (l Layout) embedded(file string) (subject, name string, ok bool) {
	if l.Dir == "" {
		return "", "", false
	}
	rest, ok := strings.CutPrefix(file, l.root()+"/")
	if !ok {
		return "", "", false
	}
	return strings.Cut(rest, "/")
}

// A claim is a file that the layout assigns to a subject.
type claim struct {
	file, subject string
	pattern       *matcher // nil in the embedded layout
	name          string   // what stands for the version in the path; empty for a file edited in place
	link          bool     // a symbolic link, or another file that is not regular
	target        string   // of a link; empty if it leads nowhere
	behind        string   // the claimed file, if file is a link to its folder
}

// list finds the subjects.
func (r *Registry) list() error {
	var claims []claim
	add := func(file string, entry fs.DirEntry) {
		if r.listDocument(file, entry) {
			return
		}
		c, ok := r.claim(file, true)
		if c.link = !entry.Type().IsRegular(); c.link && (ok || discover.IsAlias(entry.Name())) {
			c.target, _ = discover.LinkTarget(r.fsys, file)
			claims = append(claims, r.aliasClaims(file, c.target)...)
		}
		if ok {
			claims = append(claims, c)
		}
	}
	if err := r.listEmbedded(add); err != nil {
		return fmt.Errorf("read registry: %w", err)
	}
	if err := r.listPatterns(add); err != nil {
		return fmt.Errorf("read schemas: %w", err)
	}
	r.assign(claims)
	r.assignMessages(r.catalog.documents)
	listed := len(r.claimants)
	r.search()
	for _, s := range r.claimants[listed:] {
		s.claim.IsFound = true
	}
	return nil
}

// settingsFiles returns the subject.yaml files of the subjects that have no folder of their own, by name.
func (l Layout) settingsFiles(fsys fs.FS) map[string]string {
	files := map[string]string{}
	if l.Settings != "" {
		resolve.WalkFiles(fsys, l.Settings, func(file string) {
			name := strings.TrimPrefix(path.Dir(file), l.Settings+"/")
			if discover.OwnName(file) == settingsName && (files[name] == "" || path.Base(file) == settingsName) {
				files[name] = file
			}
		})
	}
	return files
}

// settingsFile returns the subject.yaml of a subject, which need not exist; "" if the
// layout has no place for it.
func (r *Registry) settingsFile(s *subject) string {
	switch {
	case s.settings != "":
		return s.settings
	case s.pattern == nil:
		return path.Join(s.folder, settingsName)
	case r.layout.Settings != "" && fs.ValidPath(s.name):
		return path.Join(r.layout.Settings, s.name, settingsName)
	}
	return ""
}

func (r *Registry) listEmbedded(add func(string, fs.DirEntry)) error {
	if r.layout.Dir == "" {
		return nil
	}
	folders, err := fs.ReadDir(r.fsys, r.layout.root())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, folder := range folders {
		if !folder.IsDir() || strings.HasPrefix(folder.Name(), ".") {
			continue
		}
		entries, err := fs.ReadDir(r.fsys, path.Join(r.layout.root(), folder.Name()))
		if err != nil {
			return err
		}
		for _, entry := range entries {
			switch file := path.Join(r.layout.root(), folder.Name(), entry.Name()); {
			case entry.IsDir():
			case discover.OwnName(file) != settingsName:
				add(file, entry)
			case !r.layout.Excludes(file) && (r.settings[folder.Name()] == "" || entry.Name() == settingsName):
				r.settings[folder.Name()] = file
			}
		}
	}
	return err
}

func (r *Registry) listPatterns(add func(string, fs.DirEntry)) error {
	bases := map[string]bool{}
	for _, m := range r.globs {
		bases[m.base()] = true
	}
	walked := map[string]bool{}
	for _, base := range slices.Sorted(maps.Keys(bases)) {
		err := fs.WalkDir(r.fsys, base, func(file string, entry fs.DirEntry, err error) error {
			switch _, _, embedded := r.layout.embedded(file); {
			case err != nil && file == base && !confined.Refused(err):
				if _, noLink := fs.ReadLink(r.fsys, base); noLink == nil || errors.Is(err, fs.ErrNotExist) {
					return nil // a commit's links cannot be followed
				}
				return err
			case err != nil:
				return err
			case entry.IsDir() && (walked[file] || resolve.SkipsFolder(entry.Name())):
				return fs.SkipDir
			case entry.IsDir():
				walked[file] = true
			case !embedded:
				add(file, entry)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	for _, folder := range discover.Folders(slices.Collect(maps.Keys(r.literals))) {
		if walked[folder] {
			continue
		}
		entries, err := fs.ReadDir(r.fsys, folder)
		if confined.Refused(err) { // a literal path that leads nowhere is only unmatched
			return err
		}
		for _, entry := range entries {
			file := path.Join(folder, entry.Name())
			if _, _, embedded := r.layout.embedded(file); !entry.IsDir() && !embedded {
				add(file, entry)
			}
		}
	}
	return nil
}

// claim matches a file against the layout. The first pattern wins, except that a
// name that is not a version may go to a later one. While listing, it records which
// patterns match.
func (r *Registry) claim(file string, listing bool) (c claim, ok bool) {
	if subject, name, embedded := r.layout.embedded(file); embedded {
		c, ok = claim{file: file, subject: subject, name: discover.Stem(name)}, !strings.Contains(name, "/")
		return c, ok && !r.layout.Excludes(file)
	}
	if c, ok := r.found[file]; ok {
		return c, true
	}
	settled := false
	for _, m := range r.matchersFor(file) {
		subject, name, matches := m.match(file)
		if !matches || m.documents || m.captures != nil && (discover.OwnName(file) != "" || discover.IsDocumentation(file)) {
			continue
		}
		if listing {
			m.matched = true
		}
		_, isVersion := discover.ParseVersion(name)
		usable := m.inPlace || isVersion
		if !ok || !settled && (usable || discover.IsAlias(name)) && (!discover.IsAlias(c.name) || strings.Contains(m.Path, c.name)) {
			c, ok, settled = claim{file: file, subject: subject, pattern: m, name: name}, true, usable
		}
	}
	return c, ok && !r.layout.Excludes(file)
}

func (r *Registry) report(subject, key string, f evctl.Finding) {
	f.Subject, f.Key = subject, key
	r.problems = append(r.problems, f)
}

// anyFile returns the newest version's file, or subject.yaml.
func (s *subject) anyFile() string {
	if len(s.files) == 0 {
		return s.settings
	}
	return s.files[slices.Max(slices.Collect(maps.Keys(s.files)))]
}
