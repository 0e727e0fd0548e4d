package dir

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/registry/rules"
)

// load reads the subject's settings and texts. The error is one of the
// machinery (no history); it is kept, since the next try would fail as well.
func (r *Registry) load(ctx context.Context, s *subject) error {
	r.readSettings(s)
	if s.versions != nil || s.err != nil {
		return s.err
	}
	s.versions = []*evctl.Schema{}
	if s.inPlace() {
		written := s.Settings.Retired
		s.Settings.Retired = nil
		if s.versions, s.err = r.loadInPlace(ctx, s); s.err == nil {
			r.bindRetired(s, written)
		}
		return s.err
	}
	numbers := slices.Sorted(maps.Keys(s.files))
	if r.byTag() {
		s.versions, s.err = r.loadReleased(ctx, s, numbers)
		return s.err
	}
	before := 0
	for _, version := range numbers {
		file := s.files[version]
		if s.family == "" {
			s.checkNumber(file, before, version)
		}
		before = version
		d := r.document(file)
		if d.Err != nil {
			s.report(unreadable(file, d.Err))
			continue
		}
		s.versions = append(s.versions, r.schema(s, version, d.Schema))
	}
	s.checkFormats()
	return nil
}

func (s *subject) checkFormats() {
	for i, v := range s.versions {
		if i > 0 && v.Format != s.versions[i-1].Format {
			f := rules.MixedFormats.At(evctl.Position{File: v.File}, "version %d is %s, version %d is %s", v.Version, v.Format, s.versions[i-1].Version, s.versions[i-1].Format)
			f.Key = string(v.Format)
			s.report(f)
		}
	}
}

// schema makes a document a version of a subject.
func (r *Registry) schema(s *subject, version int, d *evctl.Schema) *evctl.Schema {
	message := s.Settings.Message
	if s.pattern != nil {
		message = cmp.Or(message, s.pattern.Message)
	}
	return &evctl.Schema{
		SchemaRef: evctl.SchemaRef{Registry: r.layout.Name, Subject: s.name, Version: version},
		Format:    d.Format, File: d.File, Text: d.Text, Extract: d.Extract, Message: message, Retired: s.Settings.IsRetired(version),
	}
}

// readSettings reads subject.yaml, once.
func (r *Registry) readSettings(s *subject) {
	if s.read {
		return
	}
	s.read = true
	if s.settings == "" {
		return
	}
	text, err := r.readFile(s.settings)
	if err != nil {
		s.report(invalidSettings(s.settings, err))
		return
	}
	var findings []evctl.Finding
	s.Settings, s.pins, findings = readSettings(s.settings, text, s)
	for _, f := range findings {
		s.report(f)
	}
}

func (r *Registry) settingsPosition(s *subject, key string) evctl.Position {
	if s.settings == "" {
		return evctl.Position{File: s.anyFile()}
	}
	text, readErr := r.readFile(s.settings)
	doc, err := yamldoc.Parse(s.settings, text)
	if readErr != nil || err != nil {
		return evctl.Position{File: s.settings}
	}
	return doc.Position(key)
}

// report adds a finding; its subject is filled in when it is handed out.
func (s *subject) report(f evctl.Finding) { s.findings = append(s.findings, f) }

func unreadable(file string, err error) evctl.Finding {
	return rules.UnreadableFile.At(evctl.Position{File: file}, "cannot be read: %v", err)
}

// readFile reads a regular file of limited size.
func (r *Registry) readFile(file string) ([]byte, error) { return resolve.ReadFile(r.fsys, file) }
