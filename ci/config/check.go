package config

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text/password"
	"github.com/evctl/evctl/internal/text/suggest"
	"github.com/evctl/evctl/lint/jvm"
)

// check judges the values that their types let through.
func (c *Config) check() error {
	if c.Version != 1 {
		return c.errorAt([]any{"version"}, "unsupported version: want version: 1")
	}
	for _, choice := range []struct {
		value  string
		among  string
		places []any
	}{
		{string(c.Semantics.Policy), "lenient strict", []any{"semantics", "policy"}},
		{c.Semantics.Formats, "annotate assert", []any{"semantics", "formats"}},
		{cmp.Or(c.Semantics.Draft, "7"), "4 6 7 2019-09 2020-12", []any{"semantics", "draft"}},
		{string(c.Semantics.Protobuf), "wire wire_json source", []any{"semantics", "protobuf"}},
		{c.AsyncAPI.Messages, "sent all", []any{"asyncapi", "messages"}},
		{cmp.Or(c.Coverage, "lenient"), "lenient strict full", []any{"coverage"}},
		{c.Lint.MinConfidence, "low medium high", []any{"lint", "min-confidence"}},
		{c.Exceptions.SameChange, "deny allow", []any{"exceptions", "same-change"}},
		{cmp.Or(c.Kafka.SASL.mechanism(), bearer), mechanisms, []any{"kafka", "sasl", "mechanism"}}, // or none
	} {
		if among := strings.Fields(choice.among); !slices.Contains(among, choice.value) {
			hint := suggest.Hint(choice.value, among)
			if hint == "" {
				hint = ": want one of " + strings.Join(among, ", ")
			}
			return c.errorAt(choice.places, "unknown value %q%s", choice.value, hint)
		}
	}
	return errors.Join(c.checkRegistry(), c.checkLayouts(), c.checkExternal(), c.checkPublished(), c.checkLint(), c.checkKafka(), c.checkEventTypes(), c.checkRest())
}

func (c *Config) checkEventTypes() error {
	for _, name := range slices.Sorted(maps.Keys(c.EventTypes)) {
		subject := c.EventTypes[name]
		if name == "" || subject == "" || strings.ContainsAny(name+subject, "@*") {
			return c.errorAt([]any{"event-types", name}, "found %q: %q, want one event type and its subject, without a version, such as order.shipped: Shipment", name, subject)
		}
	}
	return nil
}

func (c *Config) checkExternal() error {
	for i, origin := range c.External {
		if origin == "" || strings.Contains(origin, "*") {
			return c.errorAt([]any{"external", i}, "found %q, want the start of an import path, a type name or a URL, such as google/rpc", origin)
		}
	}
	return nil
}

func (c *Config) checkRegistry() error {
	r := c.Registry
	for _, address := range r.URLs() {
		if err := c.checkAddress(address, "registry", "url"); err != nil {
			return err
		}
	}
	switch {
	case r.SubjectName != "" && !isNameTemplate(r.SubjectName):
		return c.errorAt([]any{"registry", "subject-name"}, "%q must contain {subject} exactly once, or {topic} or {record}, and no other placeholder", r.SubjectName)
	case r.URL != "" && r.Glue != Glue{}:
		return c.errorAt([]any{"registry", "glue"}, "url and glue are both set: keep one")
	case r.Glue != Glue{} && r.Glue.Registry == "" && r.Name == "":
		return c.errorAt([]any{"registry", "glue"}, "the name of the Glue registry is missing")
	case strings.Contains(r.Name, "/"):
		return c.errorAt([]any{"registry", "name"}, "%q must not contain a slash", r.Name)
	case r.Dir != "" && r.Name == "":
		return c.errorAt([]any{"registry"}, "name is missing: want the folder below %s that contains the subjects", r.Dir)
	}
	return nil
}

// checkAddress never prints the address: in a malformed one, any part may be a password.
func (c *Config) checkAddress(address string, keys ...any) error {
	switch u, err := url.Parse(address); {
	case password.InHTTP(address):
		return c.errorAt(keys, "the URL contains credentials: put them in the environment, and write any other @ as %%40")
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
		return c.errorAt(keys, "not a valid URL: want one like https://registry.example")
	}
	return nil
}

func (c *Config) checkLayouts() error {
	for i, l := range c.Schemas {
		if l.Path == "" {
			return c.errorAt([]any{"schemas", i}, "path is missing")
		}
		if l.Subject == "" && !strings.Contains(l.Path, "{subject}") && !strings.Contains(l.Path, "{subject...}") && !mayNameDocuments(l.Path) {
			return c.errorAt([]any{"schemas", i, "path"}, "no subject name: put {subject} in the path, or add the key subject")
		}
	}
	for i, glob := range c.Exclude {
		if glob == "" || !doublestar.ValidatePattern(glob) {
			return c.errorAt([]any{"exclude", i}, "%q is not a valid glob", glob)
		}
	}
	for i, o := range c.Overrides {
		if !doublestar.ValidatePattern(o.Subject) || o.Subject == "" {
			return c.errorAt([]any{"overrides", i, "subject"}, "%q is not a valid glob", o.Subject)
		}
		if c.Position("overrides", i, "compatibility") == c.Position("overrides", i) {
			return c.errorAt([]any{"overrides", i}, "compatibility is missing")
		}
	}
	return nil
}

// mayNameDocuments reports whether a path can match AsyncAPI documents, whose messages have names.
func mayNameDocuments(glob string) bool {
	return !strings.Contains(glob, "{version}") && discover.SchemaEnding(glob) == ""
}

func (c *Config) checkPublished() error {
	switch glob := c.Published.Tags; {
	case glob == "" && c.Position("published") != c.Position():
		return c.errorAt([]any{"published", "tags"}, `tags is missing: want a glob such as "v*"`)
	case !doublestar.ValidatePattern(glob) || strings.ContainsAny(glob, "{}^~: \t\n") || strings.HasPrefix(glob, "refs/tags/"):
		return c.errorAt([]any{"published", "tags"}, `%q is not a valid glob of tag names: want one such as "v*", with *, ? and [...] only`, glob)
	}
	return nil
}

func (c *Config) checkLint() error {
	if steps := c.Lint.ProofSteps; steps < 1 || steps > codefacts.MaxProofSteps {
		return c.errorAt([]any{"lint", "proof-steps"}, "found %d, want a number of steps from 1 to %d", steps, codefacts.MaxProofSteps)
	}
	for i, s := range c.Lint.Sinks {
		_, err := s.Entry()
		if err = cmp.Or(err, jvm.CheckSink(s)); err != nil {
			return c.errorAt([]any{"lint", "sinks", i}, "%v", err)
		}
	}
	if err := c.checkLintExclude(); err != nil {
		return err
	}
	return c.checkJVM()
}

func (c *Config) checkRest() error {
	if v := c.Envelope.Version; v < 0 || v > 2 {
		return c.errorAt([]any{"envelope", "version"}, "unknown version %d, want 1 or 2", v)
	}
	if c.Envelope.MaxBytes <= 0 {
		return c.errorAt([]any{"envelope", "max-bytes"}, "%d is not a valid size: want a number of bytes above 0", c.Envelope.MaxBytes)
	}
	if err := c.checkTopics(); err != nil {
		return err
	}
	cloud := c.Envelope.CloudEvents
	for _, a := range [][2]string{{"version-attribute", cloud.VersionAttribute}, {"aggregate-attribute", cloud.AggregateAttribute}} {
		if strings.Trim(a[1], "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
			return c.errorAt([]any{"envelope", "cloudevents", a[0]}, "%q is not a valid attribute name: want only a-z and 0-9, without the prefix ce_", a[1])
		}
	}
	for i, place := range c.Consumers {
		if strings.Index(place, ":/") > 1 || password.InURL(place) { // a scheme, not a drive letter
			if err := c.checkAddress(place, "consumers", i); err != nil {
				return err
			}
		}
	}
	for i, glob := range c.Envelope.Events {
		if !doublestar.ValidatePattern(glob) {
			return c.errorAt([]any{"envelope", "events", i}, "%q is not a valid glob", glob)
		}
	}
	for i, glob := range c.Bundles {
		if glob == "" || !doublestar.ValidatePattern(glob) {
			return c.errorAt([]any{"bundles", i}, "%q is not a valid glob", glob)
		}
	}
	if _, err := time.Parse(time.DateOnly, c.Org.Adopted); c.Org.Adopted != "" && err != nil {
		return c.errorAt([]any{"org", "adopted"}, "%q is not a valid date: want YYYY-MM-DD", c.Org.Adopted)
	}
	if days := c.Org.MaxExceptionDays; days < 0 || days > 270 {
		return c.errorAt([]any{"org", "max-exception-days"}, "found %d, want 1 to 270 days, or 0 for the standard's limit", days)
	}
	return nil
}

// ResolveRules turns the aliases in Rules into ids. A name that no rule has is
// an error with its place.
func (c *Config) ResolveRules(rules []evctl.Rule) error {
	byName := map[string]string{}
	var known []string
	for _, rule := range rules {
		for _, name := range append([]string{rule.ID}, rule.Aliases...) {
			byName[name] = rule.ID
			known = append(known, name)
		}
	}
	resolved := make(map[string]evctl.Severity, len(c.Rules))
	var faults []error
	for name, severity := range c.Rules {
		id, ok := byName[name]
		if !ok {
			faults = append(faults, c.errorAt([]any{"rules", name}, "unknown rule %q%s", name, suggest.Hint(name, known)))
			continue
		}
		resolved[id] = severity
	}
	c.Rules = resolved
	slices.SortFunc(faults, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(faults...)
}

// Verify checks what a run would notice late or not at all: unknown rules,
// folders and files that do not exist below fsys, the repository's root, and
// globs that match nothing. It joins all faults.
func (c *Config) Verify(rules []evctl.Rule, fsys fs.FS) error {
	faults := []error{c.ResolveRules(rules)}
	for _, p := range append([]place{
		{&c.Registry.Dir, []any{"registry", "dir"}},
		{&c.Org.Topics, []any{"org", "topics"}},
		{&c.Org.Calendar, []any{"org", "calendar"}},
		{&c.Org.Quarantine, []any{"org", "quarantine"}},
		{&c.Org.Replay, []any{"org", "replay"}},
	}, append(c.Kafka.certificates(), places(c.ImportRoots, "import-roots")...)...) {
		if *p.path != "" {
			faults = append(faults, c.verifyPath(fsys, *p.path, p.keys...))
		}
	}
	for i, dir := range c.Consumers {
		if !isAddress(dir) {
			faults = append(faults, c.verifyPath(fsys, dir, "consumers", i))
		}
	}
	for i, glob := range c.Envelope.Events {
		if _, err := fs.Stat(fsys, glob); confined.Refused(err) {
			faults = append(faults, c.errorAt([]any{"envelope", "events", i}, "%v", err))
		} else if found, err := doublestar.Glob(fsys, glob); err != nil || len(found) == 0 {
			faults = append(faults, c.errorAt([]any{"envelope", "events", i}, "%s matches no file", glob))
		}
	}
	return errors.Join(faults...)
}

// verifyPath looks below fsys, which is the repository's root, or where the path leads
// from there.
func (c *Config) verifyPath(fsys fs.FS, file string, keys ...any) (err error) {
	if fs.ValidPath(file) {
		_, err = fs.Stat(fsys, file)
	} else {
		_, err = os.Stat(c.Path(file))
	}
	switch {
	case confined.Refused(err):
		return c.errorAt(keys, "%v", err)
	case err != nil:
		return c.errorAt(keys, "%s does not exist", file)
	}
	return nil
}

// isNameTemplate reports whether a text has known placeholders only, each at most once.
func isNameTemplate(template string) bool {
	rest := template
	for _, placeholder := range []string{"{subject}", "{topic}", "{record}"} {
		rest = strings.Replace(rest, placeholder, "", 1)
	}
	return rest != template && !strings.ContainsAny(rest, "{}")
}

func (c *Config) checkTopics() error {
	for _, name := range slices.Sorted(maps.Keys(c.Envelope.Topics)) {
		if strings.Contains(strings.TrimSuffix(name, "*"), "*") {
			return c.errorAt([]any{"envelope", "topics", name}, "%q is not a valid topic: * may stand only at the end", name)
		}
		topic := c.Envelope.Topics[name]
		if topic.Unchecked && (topic.Plain || topic.Subject != "") {
			return c.errorAt([]any{"envelope", "topics", name, "unchecked"}, "unchecked cannot be used with plain or subject: keep one")
		}
		for _, subject := range topic.Subjects() {
			if _, err := evctl.ParseSchemaRef(subject); subject == "" || err != nil && strings.Contains(subject, "@") {
				return c.errorAt([]any{"envelope", "topics", name, "subject"}, "%q is not a valid subject: want a name such as order.paid or order.paid@2", subject)
			}
		}
	}
	return nil
}
