package adopt

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// A series is the files below one top folder that name their versions in one way: in
// a folder, or after the name.
type series struct {
	places  []discover.Place
	prefix  string // between the name and the version
	ending  string
	depth   int    // path elements after the version
	oneName string // what precedes the version, if a placeholder for it would be ambiguous
	edited  string // the only version, if the team edits its files in place
}

func fileOf(p discover.Place) string { return p.Before + p.Name + p.After }

// findSeries groups the schemas that have a version in their path. Aliases join the group of their versions.
func findSeries(schemas []string) (found []*series) {
	type key struct {
		top, prefix, ending, oneName string
		depth                        int
	}
	groups, aliases := map[key]*series{}, []discover.Place(nil)
	owners := map[[2]string]*series{}
	for _, file := range slices.Sorted(slices.Values(schemas)) {
		p, ok := discover.PlaceOf(file)
		if !ok || discover.NamesVersion(file) {
			continue
		} else if discover.IsAlias(p.Name) {
			aliases = append(aliases, p)
			continue
		}
		k := key{prefix: prefixOf(p), ending: file[len(discover.SubjectName(file)):], depth: strings.Count(p.After, "/")}
		k.top, _, _ = strings.Cut(path.Dir(p.Before+"_"), "/")
		if k.prefix != "" && strings.Contains(p.Name, k.prefix) {
			k.oneName = p.Before
		}
		if groups[k] == nil {
			groups[k] = &series{prefix: k.prefix, ending: k.ending, depth: k.depth, oneName: k.oneName}
			found = append(found, groups[k])
		}
		groups[k].places, owners[[2]string{p.Before, p.After}] = append(groups[k].places, p), groups[k]
	}
	for _, p := range aliases {
		if s := cmp.Or(owners[[2]string{p.Before, p.After}], owners[[2]string{p.Before + "v", p.After}]); s != nil {
			s.places = append(s.places, p)
		}
	}
	slices.SortStableFunc(found, func(a, b *series) int { return len(b.oneName) - len(a.oneName) })
	return found
}

// prefixOf returns the separator and the v that precede a version in a file's name.
func prefixOf(p discover.Place) string {
	_, name := path.Split(p.Before)
	rest := strings.TrimSuffix(strings.TrimSuffix(name, "v"), "V")
	if rest != "" && strings.ContainsAny(rest[len(rest)-1:], "._-@") {
		rest = rest[:len(rest)-1]
	}
	return name[len(rest):]
}

// pattern returns the entry for the series, which also covers later event types beside it.
func (s *series) pattern(names naming) dir.Pattern {
	var owners, tails []string // what precedes the versions, and what follows
	for _, p := range s.places {
		owners, tails = append(owners, strings.TrimSuffix(strings.TrimSuffix(p.Before, s.prefix), "/")), append(tails, p.After)
	}
	first, base := cmp.Or(owners[0], "."), discover.CommonFolder(owners)
	version := cmp.Or(s.prefix, "/") + cmp.Or(s.edited, "{version}")
	if s.edited == "" && len(s.prefix) == 2 && !slices.ContainsFunc(s.places, func(p discover.Place) bool { return strings.Contains(p.Name, s.prefix[:1]) }) {
		version = s.prefix[:1] + "{version}" // the placeholder takes the v, and so latest too
	}
	head, subject := path.Join(config.Literal(base), "{subject...}"), []string{"{subject}"}
	if s.oneName != "" || s.prefix == "" && base == "." {
		head, subject = config.Literal(first), []string{discover.LegalName(cmp.Or(strings.TrimPrefix(path.Base(first), "."), "schema"))}
	}
	if names >= withFolders && base != "." {
		subject = slices.Insert(subject, 0, discover.LegalName(base))
	}
	tail := config.Literal(tails[0])
	if s.depth > 0 && !namesNoEvent(owners, tails) {
		if tail = ""; first == "." {
			subject = nil
		}
		for i := s.depth - 1; i >= 0; i-- {
			part := "{name}"
			if i > 0 {
				part = "{folder" + strconv.Itoa(i) + "}"
			}
			tail, subject = tail+"/"+part, append(subject, part)
		}
		tail += s.ending
	}
	pattern := dir.Pattern{Path: path.Clean(head + version + tail), Subject: path.Join(subject...)}
	if names == withEndings {
		pattern.Subject += s.ending
	}
	return pattern
}

// namesNoEvent reports whether all version folders hold one file, whose name is the same for every event type.
func namesNoEvent(owners, tails []string) bool {
	differs := func(all []string) bool { return slices.ContainsFunc(all, func(s string) bool { return s != all[0] }) }
	return !differs(tails) && (differs(owners) || discover.IsGenericName(path.Base(tails[0])))
}

// chooseSeries takes the series whose files are versions. A version with dots says so, unless it is edited in place. A plain
// number may as well name a new event type, so it counts only if the repository shows that it does not.
func (p *schemaPlan) chooseSeries(ctx context.Context, schemas []string) {
	for _, s := range findSeries(schemas) {
		plain := *s
		plain.places = slices.DeleteFunc(slices.Clone(s.places), func(p discover.Place) bool { return !isPlain(p) })
		if len(plain.places) > 0 {
			isVersion := map[string]bool{}
			for _, v := range p.plainVersions(ctx, &plain) {
				isVersion[v.File] = true
			}
			s.places = slices.DeleteFunc(s.places, func(p discover.Place) bool { return isPlain(p) && !isVersion[fileOf(p)] })
		}
		p.splitEdited(ctx, s)
		if slices.ContainsFunc(s.places, func(p discover.Place) bool { return !discover.IsAlias(p.Name) }) {
			p.series = append(p.series, s)
		}
	}
}

func isPlain(p discover.Place) bool {
	v, ok := discover.ParseVersion(p.Name)
	return ok && v.Plain()
}

// longSeries is a number of versions that an event type hardly reaches by intended breaks.
const longSeries = 4

// plainVersions returns the files whose numbers have been used as versions. One long series
// shows that for the types beside it too. Otherwise some type must have several numbers, and
// each type's must count from 1, pass the gate and never have been edited.
func (p *schemaPlan) plainVersions(ctx context.Context, s *series) []*evctl.Schema {
	layout := dir.Layout{Patterns: []dir.Pattern{s.pattern(withFolders)}, Exclude: p.layout.Exclude}
	registry, err := dir.Open(p.files, layout)
	if err != nil {
		return nil
	}
	subjects := map[string]bool{}
	for _, place := range s.places {
		name, _ := registry.SubjectOf(fileOf(place))
		subjects[name] = true
	}
	if len(subjects) == len(s.places) {
		return nil
	}
	var types [][]*evctl.Schema
	for _, name := range slices.Sorted(maps.Keys(subjects)) {
		if versions, _ := registry.Versions(ctx, name); areOneType(versions) {
			types = append(types, versions)
		}
	}
	all := slices.Concat(types...)
	if slices.ContainsFunc(types, func(versions []*evctl.Schema) bool { return len(versions) >= longSeries }) {
		return all
	}
	fails := func(versions []*evctl.Schema) bool {
		return versions[len(versions)-1].Version != len(versions) || !areCompatible(ctx, versions)
	}
	if len(types) < len(subjects) || slices.ContainsFunc(types, fails) || p.edited(ctx, layout, all) {
		return nil
	}
	return all
}

// seriesPatterns returns the entries of the series, and the schemas that they leave. A schema that is
// no version although an entry matches it gets another entry in front.
func (p *schemaPlan) seriesPatterns(schemas []string, names naming) (patterns []dir.Pattern, rest []string) {
	taken := map[string]bool{}
	for _, s := range p.series {
		pattern := s.pattern(names)
		if p.counts[pattern.Path] == 0 {
			patterns = append(patterns, pattern)
		}
		for _, place := range s.places {
			if !discover.IsAlias(place.Name) || strings.HasSuffix(place.Before, s.prefix) || !strings.Contains(pattern.Path, s.prefix+"{version}") {
				taken[fileOf(place)] = true
				p.counts[pattern.Path]++
			}
		}
	}
	registry, err := dir.Open(p.files, dir.Layout{Patterns: patterns})
	for _, file := range slices.DeleteFunc(slices.Clone(schemas), func(file string) bool { return taken[file] }) {
		if err == nil && !discover.NamesVersion(file) && isMember(registry, file) {
			pattern := p.inPlacePattern(file)
			if p.counts[pattern.Path] == 0 {
				patterns = slices.Insert(patterns, 0, pattern)
			}
			p.counts[pattern.Path]++
		} else {
			rest = append(rest, file)
		}
	}
	return patterns, rest
}

// inPlacePattern returns the entry for a numbered file that is no version, and for its other numbers.
// The entry names the file alone where a placeholder could also match versions, which would then not be
// compared: in a file's name, as order-v{major} matches order-voided-1.0.0, and beside version folders.
func (p *schemaPlan) inPlacePattern(file string) dir.Pattern {
	place, ok := discover.PlaceOf(file)
	if !ok || !strings.HasPrefix(place.After, "/") || p.hasVersionsAt(place) {
		return dir.Pattern{Path: config.Literal(file), Subject: discover.LegalName(discover.SubjectName(file))}
	}
	subject := path.Join("{major}", discover.LegalName(discover.SubjectName(place.After[1:])))
	if place.Before != "" {
		subject = path.Join(discover.LegalName(path.Clean(place.Before)), subject)
	}
	return dir.Pattern{Path: config.Literal(place.Before) + "{major}" + config.Literal(place.After), Subject: subject}
}

// hasVersionsAt reports whether the path of some version starts like that of a place.
func (p *schemaPlan) hasVersionsAt(place discover.Place) bool {
	return slices.ContainsFunc(p.series, func(s *series) bool {
		return slices.ContainsFunc(s.places, func(other discover.Place) bool { return other.Before == place.Before })
	})
}

func isMember(registry *dir.Registry, file string) bool {
	role, _ := registry.Role(file)
	return role == dir.Member
}

// everyVersion returns the glob for a file in a version folder and its like in the other
// versions, or else for the file alone.
func (p *schemaPlan) everyVersion(file string) string {
	if place, ok := discover.PlaceOf(file); ok && strings.HasPrefix(place.After, "/") && p.hasVersionsAt(place) {
		return config.Literal(place.Before) + "*" + config.Literal(place.After)
	}
	return config.Literal(file)
}

// home returns the folder of a version's file or, if the version is a folder, the one above that.
func home(file string) string {
	if place, ok := discover.PlaceOf(file); ok && !discover.NamesVersion(file) && strings.HasPrefix(place.After, "/") {
		return place.Before + path.Dir(place.After)
	}
	return path.Dir(file)
}
