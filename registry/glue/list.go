package glue

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/subjectname"
)

const (
	pageSize = 100 // the most that Glue allows
	maxPages = maxVersions / 10
)

// An entry is one schema or one version in a listing.
type entry struct {
	SchemaName, SchemaStatus string

	VersionNumber int
	Status        string
}

// list returns the entries of all pages of ListSchemas or ListSchemaVersions.
func (r *Registry) list(ctx context.Context, operation string, in object) ([]entry, error) {
	in["MaxResults"] = pageSize
	var entries []entry
	for range maxPages {
		var page struct {
			Schemas   []entry
			NextToken string
		}
		if err := r.call(ctx, operation, in, &page); err != nil {
			return nil, err
		}
		entries = append(entries, page.Schemas...)
		if page.NextToken == "" {
			return entries, nil
		}
		if page.NextToken == in["NextToken"] {
			break
		}
		in["NextToken"] = page.NextToken
	}
	return nil, fmt.Errorf("AWS Glue, registry %s: %s: the pages do not end", r.config.Registry, operation)
}

// numbers returns the numbers of a subject's available versions; see listed.
func (r *Registry) numbers(ctx context.Context, subject string) ([]int, error) {
	s, err := r.summary(ctx, subject)
	if err != nil {
		return nil, err
	}
	return r.listed(ctx, subject, s.LatestSchemaVersion, func(e entry) bool { return e.Status == available })
}

// listed returns the numbers of the wanted versions of a subject, ascending. If the
// listing is refused, as for a role without glue:ListSchemaVersions, it returns every
// number up to last, which gives the same versions for more calls.
func (r *Registry) listed(ctx context.Context, subject string, last int, wanted func(entry) bool) (numbers []int, err error) {
	if last == 0 {
		return nil, nil
	}
	entries, err := r.list(ctx, "ListSchemaVersions", object{"SchemaId": r.id(subject)})
	if refused := (*refusal)(nil); errors.As(err, &refused) && refused.ErrorCode() != "ThrottlingException" {
		for n := range last {
			numbers = append(numbers, n+1)
		}
		return numbers, nil
	}
	for _, e := range entries {
		if wanted(e) {
			numbers = append(numbers, e.VersionNumber)
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), err
}

// RemoteSubjects lists every schema of the registry, sorted, by Glue's own names.
// It needs the permission glue:ListSchemas.
func (r *Registry) RemoteSubjects(ctx context.Context) ([]string, error) {
	entries, err := r.list(ctx, "ListSchemas", object{"RegistryId": object{"RegistryName": r.config.Registry}})
	if errors.Is(err, evctl.ErrNotFound) {
		return nil, r.noRegistry()
	}
	var names []string
	for _, e := range entries {
		if e.SchemaStatus != "DELETING" {
			names = append(names, e.SchemaName)
		}
	}
	slices.Sort(names)
	return names, err
}

// Subjects lists the subjects, sorted, by our names. Those that the naming does not fit
// are left out. It needs the permission glue:ListSchemas.
func (r *Registry) Subjects(ctx context.Context) ([]string, error) {
	names, err := r.RemoteSubjects(ctx)
	return subjectname.Local(names, r.namer().Ours), err
}

func (r *Registry) noRegistry() error {
	return fmt.Errorf("AWS Glue has no registry %s in this account and region: check registry.glue in evctl.yaml, or --registry", r.config.Registry)
}
