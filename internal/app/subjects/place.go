package subjects

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// A place holds the files of a new subject.
type place struct {
	schema, settings string
	config           []edit // that the configuration needs to find the schema
}

// placeFor chooses the folder of numbered files, or else a configured path that takes a JSON Schema,
// or else a path that it adds to the configuration.
func placeFor(ctx context.Context, cfg *config.Config, files fs.FS, existing *dir.Registry, subject string) (p place, err error) {
	text := discover.Read(files, cfg.File)
	listed := *cfg
	if written, err := config.Parse(cfg.File, text); err != nil || !written.HasPlaces() {
		listed.Schemas = nil // a search has found them, and will find the new folder too
	}
	layout, noFolder := sources.Embedded(&listed)
	takes := func(file string) bool { return !exists(files, file) && subjectAt(layout, file) == subject }
	if noFolder == nil {
		folder := path.Join(layout.Dir, layout.Name, subject)
		p = place{schema: path.Join(folder, "1.json"), settings: path.Join(folder, "subject.yaml")}
	} else {
		p.settings = path.Join(layout.Settings, subject, "subject.yaml")
		candidates := filesFor(layout, jsonFolder(ctx, existing), subject)
		if i := slices.IndexFunc(candidates, takes); i >= 0 {
			p.schema = candidates[i]
			return p, nil
		}
		entry := fmt.Sprintf(`{path: "schemas/%s/{version}.json", subject: %q}`, subject, subject)
		edited := withEntry(string(text), cfg.Position("schemas", 0), entry)
		parsed, err := config.Parse(cfg.File, []byte(edited))
		if err != nil || len(parsed.Schemas) != len(cfg.Schemas)+1 {
			return p, usage.Errorf("add under schemas: "+entry, "%s has no path for a JSON Schema of %s", cfg.File, subject)
		}
		layout = sources.Layout(parsed)
		p.schema = path.Join(cfg.Dir(), "schemas", subject, "1.json")
		p.config = []edit{{cfg.File, edited}}
	}
	if !takes(p.schema) {
		return p, usage.Errorf("choose another subject, or correct exclude in evctl.yaml", "%s exists or is excluded", p.schema)
	}
	return p, nil
}

// subjectAt returns the subject that a JSON Schema in a file would have, or "".
func subjectAt(layout dir.Layout, file string) string {
	const schema = `{"$schema": "https://json-schema.org/draft/2020-12/schema", "type": "object"}`
	layout.Search = ""
	registry, err := dir.Open(fstest.MapFS{file: {Data: []byte(schema)}}, layout)
	if err != nil {
		return ""
	}
	subject, _ := registry.SubjectOf(file)
	return subject
}

// jsonFolder returns the folder of the first JSON Schema, or else the usual one.
func jsonFolder(ctx context.Context, registry *dir.Registry) string {
	for _, subject := range registry.Subjects() {
		if s, err := registry.Get(ctx, evctl.SchemaRef{Subject: subject}); err == nil && s.Format == evctl.JSON {
			return path.Dir(s.File)
		}
	}
	return "schemas"
}

// filesFor returns the JSON files that the patterns may take for a subject's first version, preferably in a folder.
func filesFor(layout dir.Layout, folder, subject string) (files []string) {
	fill := strings.NewReplacer("{subject}", subject, "{subject...}", subject, "{version}", "1", "**/", "")
	for _, pattern := range layout.Patterns {
		file := fill.Replace(pattern.Path)
		if path.Ext(file) == ".json" && !strings.ContainsAny(file, `*?[{\`) {
			files = append(files, path.Join(folder, path.Base(file)), file)
		}
	}
	return files
}

// withEntry inserts an entry before the first one of a YAML list, and keeps all other text.
func withEntry(text string, first evctl.Position, entry string) string {
	lines := strings.SplitAfter(text, "\n")
	if first.Line < 1 || first.Line > len(lines) {
		return text
	}
	line := lines[first.Line-1]
	column := min(max(first.Column-1, 0), len(line))
	if before := line[:column]; strings.TrimSpace(before) == "-" {
		lines[first.Line-1] = before + entry + "\n" + line
	} else {
		lines[first.Line-1] = before + entry + ", " + line[column:]
	}
	return strings.Join(lines, "")
}
