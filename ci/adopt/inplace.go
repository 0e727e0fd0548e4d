package adopt

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/registry/dir"
)

// An editedGroup is files such as NAME/v1.json below one top folder, which the team edits in place.
type editedGroup struct {
	files []string
	mixed bool // other files below that folder are versions
}

// chooseInPlace takes the numbered files that are no versions, and returns the other schemas.
func (p *schemaPlan) chooseInPlace(ctx context.Context, schemas []string) []string {
	byTop := map[string][]string{}
	for _, file := range schemas {
		if top, _, ok := strings.Cut(file, "/"); ok && discover.NamesVersion(file) {
			byTop[top] = append(byTop[top], file)
		}
	}
	rest := slices.Clone(schemas)
	for _, top := range slices.Sorted(maps.Keys(byTop)) {
		if group := p.editedAmong(ctx, byTop[top]); len(group.files) > 0 {
			p.inPlace = append(p.inPlace, group)
			rest = slices.DeleteFunc(rest, func(file string) bool { return slices.Contains(group.files, file) })
		}
	}
	return rest
}

// editedAmong finds the folders whose short series of plain numbers, or lone version, was edited. A single file
// without edits shows nothing, and goes with the edited ones unless another folder has versions.
func (p *schemaPlan) editedAmong(ctx context.Context, files []string) (group editedGroup) {
	base := discover.CommonFolder(discover.Folders(files))
	glob := path.Join(config.Literal(base), "{subject...}/{version}")
	layout := dir.Layout{Patterns: []dir.Pattern{{Path: glob, Subject: "{subject}"}}, Exclude: p.layout.Exclude}
	byFolder := map[string][]string{}
	for _, file := range files {
		byFolder[path.Dir(file)] = append(byFolder[path.Dir(file)], file)
	}
	published := p.published(ctx, layout)
	if published == nil {
		return group
	}
	wasEdited := func(file string) bool {
		subject, _ := published.SubjectOf(file)
		versions, _ := published.Versions(ctx, subject)
		return slices.ContainsFunc(versions, func(v *evctl.Schema) bool { return v.File == file && hasEdits(ctx, published, subject, v.Version) })
	}
	allAreLone := len(byFolder) == len(files)
	isRelease := func(file string) bool {
		return !versionOf(file).Plain() && (!allAreLone || discover.Stem(file) == file)
	}
	var single []string
	for _, folder := range slices.Sorted(maps.Keys(byFolder)) {
		switch own := byFolder[folder]; {
		case len(own) >= longSeries || slices.ContainsFunc(own, isRelease):
			group.mixed = true
		case slices.ContainsFunc(own, wasEdited):
			group.files = append(group.files, own...)
		case len(own) == 1:
			single = append(single, own...)
		default:
			group.mixed = true
		}
	}
	if len(group.files) > 0 && !group.mixed {
		group.files = append(group.files, single...)
	}
	return group
}

// splitEdited gives each lone version with dots that the team has edited a series of its own. If all
// files of s have that version, those without edits go along.
func (p *schemaPlan) splitEdited(ctx context.Context, s *series) {
	if len(s.places) == 0 {
		return
	}
	published := p.published(ctx, dir.Layout{Patterns: []dir.Pattern{s.pattern(withFolders)}, Exclude: p.layout.Exclude})
	wasEdited := func(place discover.Place) bool {
		subject, _ := published.SubjectOf(fileOf(place))
		return !isPlain(place) && hasEdits(ctx, published, subject, 1)
	}
	groups := map[string][]discover.Place{s.oneName: s.places} // by oneName; that of the whole series sorts first
	for _, place := range s.places {
		if place.Before != s.oneName {
			groups[place.Before] = append(groups[place.Before], place)
		}
	}
	for _, owner := range slices.Sorted(maps.Keys(groups)) {
		own := *s
		own.places, own.oneName, own.edited = groups[owner], owner, groups[owner][0].Name
		isLone := !slices.ContainsFunc(own.places, func(other discover.Place) bool { return other.Name != own.edited })
		if published != nil && len(s.places) > 0 && isLone && slices.ContainsFunc(own.places, wasEdited) {
			p.series = append(p.series, &own)
			s.places = slices.DeleteFunc(slices.Clone(s.places), func(place discover.Place) bool { return slices.Contains(own.places, place) })
		}
	}
}

// hasEdits reports whether the history of a version's file changes more than descriptions and comments.
func hasEdits(ctx context.Context, published *dir.Registry, subject string, version int) bool {
	states, _ := published.Revisions(ctx, subject, version)
	if len(states) < 2 {
		return false
	}
	compiler := new(protobuf.Compiler)
	digests := map[string]bool{}
	for _, state := range states {
		if state.Schema != nil {
			digests[contentdigest.Of(ctx, compiler, state.Schema).At(contentdigest.Place{})] = true
		}
	}
	return len(digests) > 1
}

func versionOf(file string) discover.Version {
	version, _ := discover.ParseVersion(discover.Stem(path.Base(file)))
	return version
}

// addInPlace names each file's subject NAME.v1. One pattern covers all folders, if it cannot match
// a version. Otherwise each folder has a pattern.
func (p *schemaPlan) addInPlace(group editedGroup, names naming) {
	base := discover.CommonFolder(discover.Folders(group.files))
	for _, file := range group.files {
		folder, name := path.Dir(file), path.Base(file)
		prefix := name[:strings.IndexAny(name, "0123456789")]
		pattern := dir.Pattern{
			Path:    config.Literal(folder) + "/" + prefix + "{major}" + path.Ext(name),
			Subject: discover.LegalName(strings.TrimPrefix(folder, base+"/")) + ".v{major}",
		}
		if !group.mixed && base != "." && strings.HasPrefix(name, "v") {
			pattern.Path = config.Literal(base) + "/{subject...}/v{major}" + path.Ext(name)
			pattern.Subject = "{subject}.v{major}"
		}
		if names >= withFolders && base != "." {
			pattern.Subject = path.Join(discover.LegalName(base), pattern.Subject)
		}
		if names == withEndings {
			pattern.Subject += path.Ext(name)
		}
		if p.counts[pattern.Path] == 0 {
			p.layout.Patterns = append(p.layout.Patterns, pattern)
		}
		p.counts[pattern.Path]++
	}
}
