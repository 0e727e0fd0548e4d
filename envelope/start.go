package envelope

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/unenforced"
)

// An initialSource holds the arguments of NewValidator that fetches and refreshes use.
type initialSource struct {
	source   evctl.Source
	subjects []string

	unenforced unenforced.Log
}

// NewValidator loads every version of the subjects from the source. If no subjects are
// given, it loads all that the source lists: a bundle, the files of FromFS, or a registry of
// the packages dir, confluent and glue.
//
// With Options.FetchTimeout and a remote registry, it loads the given subjects and those of
// Options.Topics, and any other subject when a record needs it. With
// Options.RequireAll, nothing is left for later.
//
// A schema that cannot be loaded is reported to Options.Logger and Options.LoadObserver, and
// its records fail; with Options.RequireAll it is an error here. A source that cannot be read
// is an error, unless the validator only observes and Options.FetchTimeout lets it recover.
// Such a validator starts as soon as a registry has been silent for a second, and its records
// are unchecked until the schemas arrive.
func NewValidator(ctx context.Context, source evctl.Source, options Options, subjects ...string) (*Validator, error) {
	if registry := joinedRegistry(source); registry != nil {
		if idResolverOf(registry) == nil {
			return nil, errors.New("the source of WithRegistry resolves no schema ids: pass a registry of package confluent or glue")
		}
		options.FetchTimeout = cmp.Or(options.FetchTimeout, registryTimeout)
	}
	c := NewChecker(source, options)
	if err := cmp.Or(options.observable(), c.topics.err); err != nil {
		return nil, err
	}
	fetches := options.FetchTimeout > 0
	none := &loadedSchemas{typeSettings: c.store.typeSettings}
	if c.loadsOnDemand(source) {
		none.asked = map[string]bool{}
	}
	c.store = none.seal(c.options, fetches && c.store.asksRegistry)
	v := &Validator{initial: &initialSource{source: source, subjects: slices.Clone(subjects)}, fetches: &fetchLimiter{}, unchecked: newTopicLog(options.Topics)}
	v.current.Store(c)

	_, isRemote := source.(remoteLister)
	findsSubjects := isRemote || isLocal(source) || len(subjects) > 0 || none.onDemand() && len(c.topics.subjects) > 0
	canRecover := fetches && options.Mode != Enforce && !options.RequireAll && findsSubjects
	if canRecover {
		v.startObserving(ctx)
		return v, nil
	}
	loaded, err := c.load(ctx, source, subjects)
	if err != nil {
		return nil, err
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
