package validate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope/avro"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// refuseLogicalValues returns a copy of the severities in which envelope/payload-logical-value
// is an error, unless they set that rule. Its default is a warning, so that an upgrade of
// the library alone stops no send.
func refuseLogicalValues(configured map[string]evctl.Severity) map[string]evctl.Severity {
	severities := map[string]evctl.Severity{rules.PayloadLogicalValue.ID: evctl.Error}
	maps.Copy(severities, configured)
	return severities
}

// maxNamedSubjects bounds the list in the warning about logical values.
const maxNamedSubjects = 5

// logicalWarnings names the subjects in which a bundle refuses values that the user has not chosen to refuse.
func logicalWarnings(ctx context.Context, cfg *config.Config, versions []*evctl.Schema) []string {
	if _, isSet := cfg.Rules[rules.PayloadLogicalValue.ID]; isSet {
		return nil
	}
	found := map[string]bool{}
	var compiler protobuf.Compiler
	for _, v := range versions {
		if !found[v.Subject] && hasLogicalValues(ctx, &compiler, v) {
			found[v.Subject] = true
		}
	}
	if len(found) == 0 {
		return nil
	}
	subjects := slices.Sorted(maps.Keys(found))
	if more := len(subjects) - maxNamedSubjects; more > 0 {
		subjects = append(subjects[:maxNamedSubjects], fmt.Sprintf("and %d more", more))
	}
	return []string{fmt.Sprintf("a newly written bundle refuses invalid uuid, decimal, time, Timestamp and Duration values in %s; "+
		"under rules in evctl.yaml, set %s to error to confirm that, or to warning to only log them", strings.Join(subjects, ", "), rules.PayloadLogicalValue.ID)}
}

// hasLogicalValues is false for a schema that does not compile.
func hasLogicalValues(ctx context.Context, compiler *protobuf.Compiler, v *evctl.Schema) bool {
	switch v.Format {
	case evctl.Avro:
		p, err := avro.Compile(v)
		return err == nil && p.ForWriter != p
	case evctl.Protobuf:
		file, err := compiler.CompilePublished(ctx, v)
		return err == nil && file.HasTimes()
	}
	return false
}
