// Package publish copies versions between the repository and a remote registry:
// [Pull] writes the registry's into the embedded layout, and [Push] registers the
// repository's. Both match versions by content, so either may be repeated. A [Plan] tells
// the gate what a push would do.
//
// Push is the only command that writes to a remote registry. It registers only what is committed
// on the default branch, or released, and passes the check.
//
// The check before a push runs the families parse, schema, compat, registry and exception. Accepted
// breaks, exceptions and the baseline count, but an inherited finding fails. A loosened setting
// that fails the check holds back every subject. Versions are then registered by these rules:
//
//   - References go first. A referenced file that is no subject is registered under its path or its
//     Avro name. Avro IDL becomes one self-contained schema.
//   - Versions older than one that the registry has are skipped. Of a file edited in place, only
//     the current content is registered.
//   - A soft-deleted version is registered again only if both sides share a later version. An old
//     schema that a producer has registered again does not count as later.
//   - Subjects with the same versions may share a remote name. Each version is then registered
//     once, and must pass the check of every such subject.
//
// Pull writes remote-name for a name under {record}, and for a name that is too long to escape. It
// skips a subject whose name or format cannot be read, and the subjects that refer to that subject.
package publish

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/registry/dir"
)

// parallelSubjects limits how many subjects are read at a time.
const parallelSubjects = 8

// Progress is told what is being done. It must be safe for concurrent use.
type Progress func(status string)

func openRemote(cfg *config.Config, locals ...*dir.Registry) (sources.Remote, error) {
	remote, err := sources.OpenRemote(cfg.Registry, locals...)
	if remote == nil && err == nil {
		err = usage.Errorf("set registry.url or registry.glue in evctl.yaml", "no remote registry is configured")
	}
	return remote, err
}

// readEach calls read for the index of each subject, in parallel.
func readEach(ctx context.Context, subjects []string, progress Progress, read func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelSubjects)
	for i, subject := range subjects {
		group.Go(func() error {
			progress(fmt.Sprintf("reading subject %d of %d", i+1, len(subjects)))
			if err := read(ctx, i); err != nil {
				return fmt.Errorf("%s: %w", subject, err)
			}
			return nil
		})
	}
	return group.Wait()
}

// A matcher finds versions by content. It computes each digest once, and is safe for concurrent use.
type matcher struct{ keys sync.Map }

func (m *matcher) key(ctx context.Context, s *evctl.Schema) sameschema.Digest {
	key, ok := m.keys.Load(s)
	if !ok {
		key = sameschema.Key(ctx, s)
		m.keys.Store(s, key)
	}
	return key.(sameschema.Digest)
}

// find returns the newest of the versions that is the same schema as s, or nil.
func (m *matcher) find(ctx context.Context, versions []*evctl.Schema, s *evctl.Schema) *evctl.Schema {
	for _, v := range slices.Backward(versions) {
		if m.key(ctx, v) == m.key(ctx, s) {
			return v
		}
	}
	return nil
}

// lastNumber returns the number of the last version, or 0.
func lastNumber(versions []*evctl.Schema) int {
	if len(versions) == 0 {
		return 0
	}
	return versions[len(versions)-1].Version
}
