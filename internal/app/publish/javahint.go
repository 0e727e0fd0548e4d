package publish

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
)

// hasJavaHint reports whether a schema has the property that Avro's generator for Java adds.
// evctl ignores the property, but the look-up of Confluent's registry does not.
func hasJavaHint(s *evctl.Schema) bool {
	return s.Format == evctl.Avro && bytes.Contains(s.Text, []byte(`"avro.java.string"`))
}

func javaHintNote(subjects []string) string {
	return "the registry has avro.java.string in " + listOf(subjects) +
		"; a serializer with avro.remove.java.properties finds no such schema, so set that key only with the next pushed version"
}

// describeJavaHints names the paired subjects whose latest version has the hint.
func (l *locator) describeJavaHints(ctx context.Context) error {
	names := slices.Compact(slices.Sorted(maps.Values(l.pairs)))
	hinted := make([]string, len(names))
	err := readEach(ctx, names, func(string) {}, func(ctx context.Context, i int) error {
		// A subject that cannot be read is a finding of the check.
		if latest, err := l.remote.Get(ctx, evctl.SchemaRef{Subject: names[i]}); err == nil && hasJavaHint(latest) {
			hinted[i] = names[i]
		}
		return nil
	})
	if hinted = slices.DeleteFunc(hinted, func(name string) bool { return name == "" }); len(hinted) > 0 {
		l.Lines = append(l.Lines, javaHintNote(hinted))
	}
	return err
}

// sayJavaHints names the subjects whose latest version keeps the hint after the push.
func (p *pusher) sayJavaHints() {
	var hinted []string
	for _, s := range p.chosen {
		keepsHint := len(s.steps) == 0 && len(s.remote) > 0 && hasJavaHint(s.remote[len(s.remote)-1])
		if keepsHint && s.latest != nil && !hasJavaHint(s.latest) {
			hinted = append(hinted, p.names.Theirs(s.name))
		}
	}
	if len(hinted) > 0 {
		p.sayf("%s", javaHintNote(hinted))
	}
}
