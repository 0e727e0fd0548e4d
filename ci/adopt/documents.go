package adopt

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// A shelf is AsyncAPI or EventBridge documents that one entry covers.
type shelf struct {
	files          []string
	folder, ending string // of the glob; without a folder, the entry names the only file
	names          naming
}

// addDocuments covers the documents of messages. A subject is the message's name, after as
// much of the document's path as tells it from the others.
func (p *schemaPlan) addDocuments(ctx context.Context) error {
	shelves := p.shelves(slices.DeleteFunc(p.documents, p.layout.Excludes))
	schemas := slices.Clip(p.layout.Patterns)
	for changed := len(shelves) > 0; changed; {
		p.layout.Patterns = schemas
		for _, s := range shelves {
			p.layout.Patterns = append(p.layout.Patterns, s.pattern())
		}
		registry, err := dir.Open(p.files, p.layout)
		if err != nil {
			return err
		}
		findings, err := registry.Findings(ctx)
		if err != nil {
			return err
		}
		clashes := map[string]bool{}
		for _, f := range findings {
			clashes[f.Key] = clashes[f.Key] || f.Rule == rules.SubjectClaimedTwice.ID
		}
		changed = false
		for _, s := range shelves {
			if s.names < withEndings && slices.ContainsFunc(s.files, func(file string) bool { return clashes[file] }) {
				s.names, changed = s.names+1, true
			}
		}
	}
	for _, s := range shelves {
		p.counts[s.pattern().Path] = len(s.files)
	}
	return nil
}

// shelves gives the documents below a top folder one glob, which also covers later
// ones, if the folder is theirs. Other documents are named one by one.
func (p *schemaPlan) shelves(documents []string) (shelves []*shelf) {
	groups := map[string][]string{}
	for _, file := range documents {
		top, _, _ := strings.Cut(path.Dir(file), "/")
		groups[top+"/"+endingOf(file)] = append(groups[top+"/"+endingOf(file)], file)
	}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		files := groups[key]
		if s := (&shelf{files: files, folder: discover.CommonFolder(files), ending: endingOf(files[0])}); len(files) > 1 && s.folder != "." && p.ownsFolder(s) {
			shelves = append(shelves, s)
			continue
		}
		for _, file := range files {
			shelves = append(shelves, &shelf{files: []string{file}})
		}
	}
	return shelves
}

func endingOf(file string) string {
	return strings.Replace(strings.ToLower(path.Ext(file)), ".yml", ".yaml", 1)
}

// ownsFolder reports whether a glob would match mostly the shelf's files, and neither
// another document nor a file that cannot be parsed.
func (p *schemaPlan) ownsFolder(s *shelf) bool {
	others := 0
	_ = fs.WalkDir(p.files, s.folder, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || endingOf(file) != s.ending || slices.Contains(s.files, file) {
			return nil
		}
		if others++; discover.ContentOf(p.files, file) == discover.Malformed || discover.KindOf(file, discover.Read(p.files, file)).HasMessages() {
			others += len(s.files)
		}
		return nil
	})
	return others < len(s.files)
}

func (s *shelf) pattern() dir.Pattern {
	if s.folder == "" {
		return dir.Pattern{Path: config.Literal(s.files[0]), Subject: s.prefixed()}
	}
	glob := func(rest string) string { return path.Join(config.Literal(s.folder), rest) + s.ending }
	switch {
	case s.names == byName:
		return dir.Pattern{Path: glob("**/*")}
	case s.names == withEndings:
		return dir.Pattern{Path: glob("{file...}"), Subject: "{file...}/{message}"}
	case slices.Contains(discover.Folders(s.files), s.folder):
		return dir.Pattern{Path: glob("**/{file}"), Subject: "{file}.{message}"}
	}
	return dir.Pattern{Path: glob("{folder}/**/*"), Subject: "{folder}.{message}"}
}

// prefixed returns the subject of an entry for one file.
func (s *shelf) prefixed() string {
	file := s.files[0]
	switch name := discover.Stem(path.Base(file)); {
	case s.names == byName:
		return ""
	case s.names == withEndings:
		return discover.LegalName(file) + "/{message}"
	case path.Dir(file) != "." && slices.Contains([]string{"asyncapi", "events", "openapi"}, strings.ToLower(name)):
		return discover.LegalName(strings.ReplaceAll(path.Dir(file), "/", ".")) + ".{message}"
	default:
		return discover.LegalName(name) + ".{message}"
	}
}
