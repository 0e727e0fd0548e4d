package validate

import (
	"context"
	"crypto/tls"
	"errors"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/serve"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/tlsfiles"
	"github.com/evctl/evctl/internal/app/usage"
)

// A Service configures the validation server.
type Service struct {
	Role    envelope.Role
	Address string // see serve.Listen
	Users   []int  // see serve.Options
	TLS     tlsfiles.Files
	Grace   time.Duration   // see serve.Options
	Refresh time.Duration   // interval between reloads of the registry; 0 loads it once
	Ready   func(at string) // called when clients can connect
	Failed  func(error)     // called when a reload or the fetch of schema ids fails
}

// Serve validates the events that clients send, until ctx is done.
func Serve(ctx context.Context, cfg *config.Config, s Service) (err error) {
	if err := resolveRules(cfg); err != nil {
		return err
	}
	store, err := sources.OpenStore(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	if store.Source == nil {
		return usage.Wrap(errors.New("no registry is configured: payloads cannot be validated"), sources.ConfigureHint)
	}
	if err := requireSchema(ctx, store.Source, s.Role.Schema()); err != nil {
		return err
	}
	v, err := s.validator(ctx, cfg, store)
	if err != nil {
		return err
	}
	options := serve.Options{MaxBytes: v.MaxBytes(), Users: s.Users, Grace: s.Grace}
	if options.TLS, err = s.TLS.Config(tls.RequireAndVerifyClientCert, s.Failed); err != nil {
		return usage.Wrap(err, "")
	}
	listener, err := serve.Listen(s.Address, options)
	if err != nil {
		return usage.Wrap(err, "")
	}
	if s.Refresh > 0 {
		go v.RefreshEvery(ctx, s.Refresh, sources.Reopen(cfg), s.Failed)
	}
	s.Ready(listener.Addr().String())
	return serve.Serve(ctx, listener, func(event []byte) error { return v.ValidateAs(s.Role, event) }, options)
}

// validator loads the schemas. If the remote registry cannot supply their ids, it
// reports the error to Failed and continues without ids, so that the server starts.
func (s Service) validator(ctx context.Context, cfg *config.Config, store *sources.Store) (*envelope.Validator, error) {
	options := envelopeOptions(cfg, store.Local)
	if store.Prefetching == nil {
		return envelope.NewValidator(ctx, store.Source, options)
	}
	v, err := envelope.NewValidator(ctx, store.Prefetching, options)
	if err == nil || ctx.Err() != nil {
		return v, err
	}
	s.Failed(err)
	return envelope.NewValidator(ctx, store.Source, options)
}
