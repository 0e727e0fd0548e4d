package adopt

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// config writes the evctl.yaml for what was found. An offer is commented out.
func (s *Survey) config(ref string) string {
	var b strings.Builder
	b.WriteString("# For all keys, run evctl schema config, or see evctl's docs/reference/configuration.md.\nversion: 1\n\n")
	s.writeGitURL(&b)
	s.writeRegistry(&b)
	s.writeLayouts(&b, ref)
	s.writeOrigins(&b)
	s.writePublished(&b)
	b.WriteString("# All versions must read each other's events. Readers ignore unknown fields.\ncompatibility: FULL_ALL\n")
	s.writeSemantics(&b)
	b.WriteString("fail-on: error\n\n")
	s.writeLint(&b, ref)
	s.writeOrg(&b)
	b.WriteString("\n# Check every schema, AsyncAPI message, event type and committed bundle.\n")
	if pin.NeedsEntries(ref) {
		b.WriteString("# The pinned release needs an entry for each schema. With a release after 0.5, set full.\ncoverage: strict\n")
	} else {
		b.WriteString("coverage: full\n")
	}
	b.WriteString("asyncapi: {messages: all}\nmatch-event-types: true\nbundles: [\"**/*.zip\"]\n")
	return b.String()
}

// writeLint switches on the lint of Python, and offers that of Java and Kotlin.
func (s *Survey) writeLint(b *strings.Builder, ref string) {
	jvmOffer := "# lint: {jvm: {enabled: true, strict: true}}"
	switch {
	case s.python && pin.NeedsEntries(ref):
		b.WriteString("# Python (preview) needs a release after 0.5 in CI. Then set lint.python.enabled.\n\n")
	case s.python:
		b.WriteString("# Python (preview). Lint needs a python3 that can parse the code.\nlint:\n  python: {enabled: true}\n\n")
		jvmOffer = "  # jvm: {enabled: true, strict: true}"
	}
	if s.compile != "" {
		fmt.Fprintf(b, "# Java and Kotlin (preview). Lint reads class files, so CI must first run\n#   %s\n%s\n\n", s.compile, jvmOffer)
	}
}

func (s *Survey) writeSemantics(b *strings.Builder) {
	if s.schemas == nil || s.schemas.buf.level == "" {
		b.WriteString("semantics: {policy: lenient}\n")
		return
	}
	b.WriteString("# protobuf, from buf.yaml: wire protects binary events, wire_json also ProtoJSON,\n# and source also generated code.\n")
	fmt.Fprintf(b, "semantics: {policy: lenient, protobuf: %s}\n", s.schemas.buf.level)
}

// writeOrg offers approvers. Where contracts exist or are proposed, it also sets the day
// of adoption, so that nobody's services fail from one day to the next.
func (s *Survey) writeOrg(b *strings.Builder) {
	b.WriteString("# Approvers decide on exceptions. Name them in CODEOWNERS too.\n")
	hasContracts := s.services != nil && len(s.services.Existing) > 0
	if !hasContracts && !s.proposesContracts() {
		b.WriteString("# org: {approvers: [\"@platform\"]}\n")
		return
	}
	fmt.Fprintf(b, `# adopted: from this day on services have two quarters for what moves money and
# four for the rest, before what breaks the standard is an error.
org:
  adopted: %s
  # approvers: ["@platform"]
`, s.Today.Format(time.DateOnly))
	if s.services.Topics != "" {
		fmt.Fprintf(b, "  topics: %q\n", s.services.Topics)
	}
}

func (s *Survey) writeRegistry(b *strings.Builder) {
	dirs := slices.Sorted(maps.Keys(s.Registries))
	if len(dirs) == 0 {
		return
	}
	name := slices.Min(s.Registries[dirs[0]])
	fmt.Fprintf(b, "# Published versions, one file each: %s/%s/SUBJECT/1.json 2.json …\n", scalar(dirs[0]), name)
	fmt.Fprintf(b, "registry:\n  name: %s\n  dir: %s\n\n", scalar(name), scalar(dirs[0]))
}

// scalar returns a path as a YAML string, in quotes unless it is plain.
func scalar(file string) string {
	if discover.IsLegal(file) && !strings.EqualFold(file, "null") {
		return file
	}
	return strconv.Quote(file)
}

func (s *Survey) writeLayouts(b *strings.Builder, ref string) {
	var layout dir.Layout
	for _, glob := range slices.Sorted(maps.Keys(s.Loose)) { // for a Survey that Look did not make
		layout.Patterns = append(layout.Patterns, dir.Pattern{Path: glob, Subject: "{subject}"})
	}
	if s.schemas != nil {
		layout = s.schemas.layout
		if pin.NeedsEntries(ref) {
			layout.Patterns = slices.Concat(layout.Patterns, s.schemas.unlisted)
		}
	}
	if len(layout.Patterns) > 0 {
		b.WriteString("# Names of subjects; the first match wins.\nschemas:\n")
		for _, p := range layout.Patterns {
			fmt.Fprintf(b, "  - {path: %q, subject: %q}   # %s\n", p.Path, p.Subject, text.Count(max(s.Loose[p.Path], 1), "file", "files"))
		}
		b.WriteString("\n")
	}
	if len(layout.Exclude) > 0 {
		b.WriteString("exclude:\n")
		for _, glob := range layout.Exclude {
			fmt.Fprintf(b, "  - %q   # %s\n", glob, s.schemas.reasons[glob])
		}
		b.WriteString("\n")
	}
}

// Lines describes the survey, one fact a line.
func (s *Survey) Lines() []string {
	lines := slices.Clone(s.upstreamLines)
	for _, dir := range slices.Sorted(maps.Keys(s.Registries)) {
		names := slices.Sorted(slices.Values(s.Registries[dir]))
		lines = append(lines, fmt.Sprintf("%s in %s", text.Count(s.Versions, "version", "versions"), dir+"/"+strings.Join(names, ", "+dir+"/")))
	}
	var patterns, excluded, fixtures []string
	for _, pattern := range slices.Sorted(maps.Keys(s.Loose)) {
		patterns = append(patterns, fmt.Sprintf("%s like %s", text.Count(s.Loose[pattern], "schema file", "schema files"), pattern))
	}
	lines = append(lines, text.Shorten(patterns, "patterns in evctl.yaml")...)
	if s.schemas != nil {
		if n := len(s.schemas.unlisted); n > 0 {
			lines = append(lines, text.Count(n, "schema file", "schema files")+", recognised by name or content")
		}
		for _, glob := range s.schemas.layout.Exclude {
			if reason := s.schemas.reasons[glob]; reason == fixtureReason {
				fixtures = append(fixtures, glob)
			} else {
				excluded = append(excluded, fmt.Sprintf("excluded: %s (%s)", glob, reason))
			}
		}
		if len(fixtures) > 0 {
			lines = append(lines, fmt.Sprintf("excluded: %s (%s)", strings.Join(text.Shorten(fixtures, "folders"), ", "), fixtureReason))
		}
		lines = append(lines, text.Shorten(excluded, "excluded paths in evctl.yaml")...)
		if s.ConfigFile == "" {
			lines = append(lines, s.schemas.buf.lines()...)
		}
		for _, err := range s.schemas.buf.invalid {
			lines = append(lines, fmt.Sprintf("invalid, so its level and ignored paths are not taken: %v", err))
		}
	}
	if s.offersTags() {
		lines = append(lines, fmt.Sprintf("release tags %s: if only releases publish schemas, uncomment published in evctl.yaml", s.releases))
	}
	if n := len(s.Documents); n > 0 {
		lines = append(lines, text.Count(n, "OpenAPI document", "OpenAPI documents"))
	}
	if len(lines) == 0 {
		lines = append(lines, "no schema yet: evctl registry new SUBJECT starts one")
	}
	lines = append(lines, s.jvmLines()...)
	var facts []string
	for _, fact := range []struct{ label, value string }{
		{"configuration", s.ConfigFile}, {"owners", s.Codeowners}, {"hooks through", s.Framework}, {"hosted on", s.Host},
	} {
		if fact.value != "" {
			facts = append(facts, fact.label+" "+fact.value)
		}
	}
	if len(facts) > 0 {
		lines = append(lines, strings.Join(facts, "; "))
	}
	return lines
}
