package sources

import (
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/registry/dir"
)

// EventTypes returns the index that finds the subject of an event type. The registry may be nil.
func EventTypes(cfg *config.Config, registry *dir.Registry) *eventtype.Index {
	var subjects []string
	if registry != nil {
		subjects = registry.Subjects()
	}
	return TypeSettings(cfg).Index(subjects)
}

// TypeSettings returns the keys of a configuration that join event types with subjects.
func TypeSettings(cfg *config.Config) eventtype.Settings {
	return eventtype.Settings{Types: cfg.EventTypes, Match: cfg.MatchEventTypes}
}
