package envelope

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl"
)

// An initialSource holds the arguments of NewValidator that fetches and refreshes use.
type initialSource struct {
	source   evctl.Source
	subjects []string
}

// NewValidator loads every version of the subjects from the source. If no subjects are
// given, it loads all that the source lists: a bundle, the files of FromFS, or a registry of
// the packages dir, confluent and glue.
//
// A schema that cannot be loaded is reported to Options.Logger and Options.LoadObserver, and
// its records fail; with Options.RequireAll it is an error here. A source that cannot be read
// is an error, unless the validator only observes and Options.FetchTimeout lets it recover.
func NewValidator(ctx context.Context, source evctl.Source, options Options, subjects ...string) (*Validator, error) {
	c := NewChecker(source, options)
	if err := cmp.Or(options.observable(), c.topics.err); err != nil {
		return nil, err
	}
	fetches := options.FetchTimeout > 0
	none := &loadedSchemas{typeSettings: c.store.typeSettings}
	c.store = none.seal(c.options, fetches && c.store.asksRegistry)
	v := &Validator{initial: &initialSource{source, slices.Clone(subjects)}, fetches: &fetchLimiter{}}
	v.current.Store(c)

	loaded, err := c.load(ctx, source, subjects)
	if err != nil {
		canRecover := fetches && options.Mode != Enforce && !errors.Is(err, errNoLister)
		if !canRecover || options.RequireAll {
			return nil, err
		}
		v.logger().Warn("evctl: starting without schemas", "error", err)
		v.observeLoad(LoadReport{Err: err})
		return v, nil
	}
	var fatal []error
	for _, p := range loaded.problems {
		isRequested := len(subjects) > 0 && loaded.unread[p.Ref.Subject] != nil
		if options.RequireAll || isRequested && !fetches {
			fatal = append(fatal, p)
		}
	}
	if len(fatal) > 0 {
		return nil, errors.Join(fatal...)
	}
	v.replace(loaded)
	return v, nil
}
