package sources

import (
	"cmp"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
)

// EnvelopeOptions returns the validation settings of the configuration and of the
// registry's subjects. The registry may be nil.
func EnvelopeOptions(cfg *config.Config, registry *Catalog) envelope.Options {
	cloud := cfg.Envelope.CloudEvents
	options := envelope.Options{
		Semantics: cfg.Semantics.Evctl(), Registry: cfg.Registry.Name, RegistryContext: cfg.Registry.Context, Version: cfg.Envelope.Version,
		MaxBytes: cfg.Envelope.MaxBytes, Rules: cfg.Rules, EventTypes: cfg.EventTypes, MatchEventTypes: cfg.MatchEventTypes,
		CloudEvents: envelope.CloudEvents{
			Accept: cloud.Accept == nil || *cloud.Accept, VersionAttribute: cloud.VersionAttribute, AggregateAttribute: cloud.AggregateAttribute,
		},
	}
	options.Topics = map[string]envelope.TopicOptions{}
	for name, topic := range cfg.Envelope.Topics {
		options.Topics[name] = envelope.TopicOptions(topic)
	}
	if registry == nil {
		return options
	}
	if len(registry.Upstream) > 0 { // a schema_ref may name the owner's registry
		options.Registry, options.EventTypes, options.MatchEventTypes = "", registry.TypeSettings.Types, registry.TypeSettings.Match
	}
	for _, place := range slices.Sorted(maps.Keys(registry.owners)) {
		for name, topic := range registry.owners[place].Topics {
			if _, isSet := options.Topics[name]; !isSet && !topic.Unchecked { // an update must not switch validation off
				options.Topics[name] = topic
			}
		}
	}
	options.Policies, options.Modes = map[string]evctl.Policy{}, map[string]evctl.Mode{}
	for _, subject := range registry.Subjects() {
		policy, mode := registry.Settings(subject).Policy, *cmp.Or(registry.Settings(subject).Mode, new(cfg.Mode(subject)))
		hasMode := !mode.Backward || !mode.Forward
		if owner, isUpstream := registry.owners[registry.Upstream[subject]]; isUpstream {
			mode, hasMode = owner.Modes[subject]
			if policy = owner.Policies[subject]; owner.Semantics.Policy != options.Semantics.Policy {
				policy = cmp.Or(policy, owner.Semantics.Policy, evctl.Lenient)
			}
		}
		if policy != "" {
			options.Policies[subject] = policy
		}
		if hasMode {
			options.Modes[subject] = mode
		}
	}
	return options
}
