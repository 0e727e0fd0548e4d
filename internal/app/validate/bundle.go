package validate

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
)

// Bundle writes the local registry's schemas and the validation settings into one
// archive for [envelope.FromBundle]. With a remote registry it includes the schema ids.
func Bundle(ctx context.Context, cfg *config.Config) (bundle []byte, err error) {
	if cfg == nil || cfg.Registry.Dir == "" {
		return nil, usage.Wrap(errors.New("no schema directory to bundle"), "set one in evctl.yaml: registry: {dir: schemas}")
	}
	if err := resolveRules(cfg); err != nil {
		return nil, err
	}
	store, err := sources.OpenStore(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	options := envelopeOptions(cfg, store.Local)
	options.Rules = maps.Clone(options.Rules)
	maps.DeleteFunc(options.Rules, func(rule string, _ evctl.Severity) bool { return !strings.HasPrefix(rule, "envelope/") })
	withIDs, err := store.VersionsWithIDs(ctx)
	if err != nil {
		return nil, err
	}
	return envelope.WriteBundle(os.DirFS(filepath.Join(cfg.Root, filepath.FromSlash(cfg.Registry.Dir))), options, withIDs...)
}
