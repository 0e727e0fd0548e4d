package adopt

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// schemaPlan is the part of the configuration that says where schemas are.
type schemaPlan struct {
	files     fs.FS
	repo      *git.Repo // open only while the plan is made
	finder    *discover.Finder
	series    []*series
	inPlace   []editedGroup
	layout    dir.Layout
	buf       bufPlan
	reasons   map[string]string // for each entry of layout.Exclude
	counts    map[string]int    // schema files by the path of their pattern
	documents []string          // of messages
	unlisted  []dir.Pattern     // an entry for each file that only the search finds
	versions  int               // files of the embedded registry
}

// A naming says how much of a path a subject's name has.
type naming int

const (
	byName naming = iota
	withFolders
	withEndings // and folders
)

// planSchemas chooses the paths that name versions and subjects, and the excludes.
func planSchemas(ctx context.Context, repo *git.Repo, files fs.FS) (*schemaPlan, error) {
	found, err := discover.ScanWithMain(files)
	if err != nil {
		return nil, err
	}
	p := &schemaPlan{files: files, reasons: map[string]string{}}
	p.layout.AllMessages = true
	finder := discover.NewFinder(files)
	p.documents = slices.DeleteFunc(slices.Concat(found.Others, found.Numbered), func(file string) bool { return !finder.Kind(file).HasMessages() })
	p.repo, p.finder = repo, finder
	undeclared := slices.DeleteFunc(slices.Clone(found.Others), func(file string) bool {
		kind := finder.Kind(file)
		return kind != discover.JSONSchema && kind != discover.Avro
	})
	schemas := slices.Concat(found.Schemas, slices.DeleteFunc(slices.Concat(found.Numbered, undeclared), func(file string) bool {
		return discover.ContentOf(files, file) != discover.Schema
	}))
	p.excludeHelm(found)
	schemas = slices.DeleteFunc(schemas, p.layout.Excludes)
	p.excludeFixtures(slices.Concat(schemas, p.documents))
	p.excludeTemplates(schemas)
	p.buf = planBuf(files, slices.DeleteFunc(slices.Clone(schemas), p.layout.Excludes))
	for _, s := range p.buf.skips {
		p.excludeGlob(s.glob, s.reason)
	}
	schemas = slices.DeleteFunc(schemas, p.layout.Excludes)
	schemas = p.chooseRegistry(schemas)
	p.chooseSeries(ctx, schemas)
	rest := p.chooseInPlace(ctx, schemas)
	for _, names := range []naming{byName, withFolders, withEndings} {
		p.choosePatterns(rest, names)
		if names == byName && p.placesOfVersions() > 1 { // later versions of unrelated subjects could join without a clash
			continue
		}
		if err := p.excludeOthers(schemas); err != nil {
			return nil, err
		}
		if unique, err := p.hasUniqueNames(ctx); unique || err != nil {
			return p, err
		}
	}
	return p, nil
}

// placesOfVersions counts the embedded registry and the patterns with versions as files.
func (p *schemaPlan) placesOfVersions() int {
	places := min(p.versions, 1)
	for _, pattern := range p.layout.Patterns {
		if strings.Contains(pattern.Path, "{version}") {
			places++
		}
	}
	return places
}

func (p *schemaPlan) exclude(file, reason string) {
	if !p.layout.Excludes(file) {
		p.excludeGlob(config.Literal(file), reason)
	}
}

func (p *schemaPlan) excludeGlob(glob, reason string) {
	if p.reasons[glob] == "" && !p.layout.Excludes(glob) {
		p.layout.Exclude = append(p.layout.Exclude, glob)
		p.reasons[glob] = reason
	}
}

// excludeTemplates excludes folders of templates that schemas are generated from.
func (p *schemaPlan) excludeTemplates(schemas []string) {
	for _, file := range schemas {
		parts := strings.Split(path.Dir(file), "/")
		at := slices.IndexFunc(parts, func(name string) bool { return strings.Contains(strings.ToLower(name), "template") })
		if at >= 0 && !p.layout.Excludes(file) && discover.ContentOf(p.files, file) == discover.Malformed {
			place := path.Join(parts[:at+1]...)
			isHidden := func(other string) bool { return isWithin(other, place) && discover.IsMainSource(other) }
			if slices.ContainsFunc(schemas, isHidden) {
				place = file
			}
			p.exclude(place, "templates, not valid schemas")
		}
	}
}

// excludeHelm excludes the schemas of charts, and those of later charts beside them.
func (p *schemaPlan) excludeHelm(found discover.Result) {
	for _, file := range found.Others {
		if path.Base(file) != "Chart.yaml" {
			continue
		}
		chart := path.Dir(file)
		siblings := path.Join(config.Literal(path.Dir(chart)), "*", discover.HelmSchema)
		isHidden := func(schema string) bool {
			return dir.Layout{Exclude: []string{siblings}}.Excludes(schema) && !discover.IsHelmSchema(p.files, schema)
		}
		const reason = "the values of a Helm chart"
		if path.Dir(chart) == "." || slices.ContainsFunc(found.Schemas, isHidden) {
			p.exclude(path.Join(chart, discover.HelmSchema), reason)
		} else {
			p.excludeGlob(siblings, reason)
		}
	}
}

// chooseRegistry takes the folder DIR/REGISTRY with the most files SUBJECT/N.EXT as the
// embedded registry, and returns the schemas outside it.
func (p *schemaPlan) chooseRegistry(schemas []string) []string {
	counts := map[string]int{}
	for _, file := range schemas {
		stem := discover.Stem(path.Base(file))
		folder := path.Dir(path.Dir(file))
		if discover.NamesVersion(file) && stem != path.Base(file) && strings.Trim(stem, "0123456789") == "" && path.Dir(folder) != "." {
			counts[folder]++
		}
	}
	root := ""
	for _, folder := range slices.Sorted(maps.Keys(counts)) {
		nested := func(file string) bool { // which the embedded layout would not read
			return strings.HasPrefix(file, folder+"/") && discover.NamesVersion(file) && path.Dir(path.Dir(file)) != folder
		}
		if counts[folder] > counts[root] && !slices.ContainsFunc(schemas, nested) && p.hasLegalFolders(folder) {
			root = folder
		}
	}
	if root == "" {
		return schemas
	}
	p.layout.Dir, p.layout.Name, p.versions = path.Dir(root), path.Base(root), counts[root]
	return slices.DeleteFunc(schemas, func(file string) bool { return strings.HasPrefix(file, root+"/") && path.Dir(file) != root })
}

// hasLegalFolders reports whether a folder and those in it can name a registry and its subjects.
func (p *schemaPlan) hasLegalFolders(root string) bool {
	entries, _ := fs.ReadDir(p.files, root)
	seen := map[string]bool{}
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() && name[0] != '.' && (discover.LegalName(name) != name || seen[strings.ToLower(name)]) {
			return false
		}
		seen[strings.ToLower(name)] = true
	}
	return discover.IsLegal(path.Base(root))
}

// choosePatterns covers the schemas with few patterns: one for the versions below each
// top folder, and one for each series and each folder of snapshots. The search finds the other files.
func (p *schemaPlan) choosePatterns(schemas []string, names naming) {
	p.layout.Patterns, p.counts = nil, map[string]int{}
	for _, group := range p.inPlace {
		p.addInPlace(group, names)
	}
	series, schemas := p.seriesPatterns(schemas, names)
	versionFolders := discover.Folders(slices.DeleteFunc(slices.Clone(schemas), func(file string) bool { return !discover.NamesVersion(file) }))
	versions, snapshots := map[string][]string{}, map[[2]string]int{}
	for _, file := range schemas {
		top, _, _ := strings.Cut(path.Dir(file), "/")
		_, besideVersions := slices.BinarySearch(versionFolders, path.Dir(file))
		switch {
		case besideVersions && discover.IsAlias(discover.Stem(path.Base(file))):
		case discover.NamesVersion(file):
			versions[top] = append(versions[top], file)
		case discover.TestFolder(file) != "":
			snapshots[[2]string{path.Dir(file), file[len(discover.SubjectName(file)):]}]++
		}
	}
	add := func(glob, subject string, files int) {
		p.layout.Patterns = append(p.layout.Patterns, dir.Pattern{Path: glob, Subject: subject})
		p.counts[glob] = files
	}
	below := func(folder, rest, ending string, files int) {
		subject := "{subject}"
		if names >= withFolders && folder != "." {
			subject = path.Join(discover.LegalName(folder), subject)
		}
		if names == withEndings {
			subject += ending
		}
		add(path.Join(config.Literal(folder), rest)+ending, subject, files)
	}
	for _, top := range slices.Sorted(maps.Keys(versions)) {
		folders := discover.Folders(versions[top])
		if folders[0] == top {
			add(path.Join(config.Literal(top), "{version}"), discover.LegalName(cmp.Or(strings.TrimPrefix(top, "."), "schema")), len(versions[top]))
			folders = folders[1:]
		}
		if len(folders) > 0 {
			below(discover.CommonFolder(folders), "{subject...}/{version}", "", len(versions[top]))
		}
	}
	p.layout.Patterns = append(p.layout.Patterns, series...)
	for _, place := range slices.SortedFunc(maps.Keys(snapshots), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		below(place[0], "{subject}", place[1], snapshots[place])
	}
}

// addSearch completes the layout, and records the files that no pattern matches.
func (p *schemaPlan) addSearch() error {
	listed, err := dir.Open(p.files, p.layout)
	if err != nil {
		return err
	}
	p.layout.Search = "."
	searched, err := dir.Open(p.files, p.layout)
	if err != nil {
		return err
	}
	discover.Walk(p.files, ".", p.layout.Excludes, func(file string, _ fs.DirEntry) {
		if role, _ := listed.Role(file); role == dir.Unclaimed && p.finder.Kind(file) != discover.None {
			subject, _ := searched.SubjectOf(file)
			if p.finder.Kind(file).HasMessages() {
				subject = "{message}"
			}
			if subject != "" {
				p.unlisted = append(p.unlisted, dir.Pattern{Path: config.Literal(file), Subject: subject})
			}
		}
	})
	return nil
}

// excludeOthers excludes what the patterns match besides the schemas: other people's
// files, test data, and documents of other kinds.
func (p *schemaPlan) excludeOthers(schemas []string) error {
	registry, err := dir.Open(p.files, p.layout)
	if err != nil {
		return err
	}
	wanted := map[string]bool{}
	for _, file := range slices.Concat(schemas, p.documents) {
		wanted[file] = true
	}
	return fs.WalkDir(p.files, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		if d.IsDir() && (d.Name() == ".git" || d.Name() == "node_modules") {
			return fs.SkipDir
		}
		role, _ := registry.Role(file)
		switch folder := discover.ForeignFolder(file); {
		case role != dir.Member && role != dir.Skipped || wanted[file] || discover.OwnName(file) != "":
		case folder != "" && !discover.IsMainPackage(folder):
			p.exclude(folder, "not the repository's own schemas")
		case d.Type()&fs.ModeSymlink != 0:
			p.exclude(file, "a symbolic link")
		case role == dir.Skipped || discover.ContentOf(p.files, file) != discover.Schema:
			if !p.layout.Excludes(file) {
				p.excludeGlob(p.everyVersion(file), "not a schema that evctl reads")
			}
		case p.isAside(file):
			p.exclude(file, "a fixture, or a part of an HTTP API")
		}
		return nil
	})
}

// isAside reports whether a file holds a schema that its place makes no candidate.
func (p *schemaPlan) isAside(file string) bool {
	return p.finder.Kind(file) == discover.None && discover.KindOf(file, discover.Read(p.files, file)) != discover.None
}

// hasUniqueNames reports whether the patterns give each subject a name of its own.
func (p *schemaPlan) hasUniqueNames(ctx context.Context) (bool, error) {
	registry, err := dir.Open(p.files, p.layout)
	if err != nil {
		return false, err
	}
	findings, err := registry.Findings(ctx)
	for _, f := range findings {
		if f.Rule == rules.SubjectClaimedTwice.ID {
			return false, nil
		}
	}
	for _, name := range registry.Subjects() { // versions in several folders share a subject without a clash
		versions, _ := registry.Versions(ctx, name)
		if slices.ContainsFunc(versions, func(v *evctl.Schema) bool { return home(v.File) != home(versions[0].File) }) {
			return false, nil
		}
	}
	return true, err
}
