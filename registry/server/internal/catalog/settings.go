package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/store"
)

const globalScope = ":" + globalContext + ":"

// UnfinishedScope has a mode while a copy from another registry is incomplete. Every subject
// is then in the mode Import, so no id is given out.
const UnfinishedScope = ":" + importContext + ":"

func configKey(scope string) store.Key { return store.Key{Kind: kindConfig, Name: scope} }
func modeKey(scope string) store.Key   { return store.Key{Kind: kindMode, Name: scope} }

// enclosing returns a scope and the scopes that it inherits from, nearest first.
func enclosing(scope string) []string {
	return slices.Compact([]string{scope, Qualify(contextOf(scope), ""), globalScope})
}

// inScope returns the versions of a scope's subjects.
func (s *state) inScope(scope string) (list []*version) {
	if _, name := Split(scope); name != "" {
		return slices.Clone(s.versions[scope])
	}
	for subject, versions := range s.versions {
		if scope == globalScope || contextOf(subject) == contextOf(scope) {
			list = append(list, versions...)
		}
	}
	return list
}

// levelOf returns the name that clients know a mode by.
func levelOf(mode evctl.Mode) string {
	level := "FULL"
	switch {
	case !mode.Backward && !mode.Forward:
		return "NONE"
	case !mode.Forward:
		level = "BACKWARD"
	case !mode.Backward:
		level = "FORWARD"
	}
	if mode.All {
		level += "_TRANSITIVE"
	}
	return level
}

func parseLevel(level string) (evctl.Mode, error) {
	mode, err := evctl.ParseMode(level)
	if err != nil || !strings.EqualFold(level, levelOf(mode)) {
		return mode, Errorf(CodeInvalidLevel, "Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive")
	}
	return mode, nil
}

func checkProfile(profile evctl.Profile) error {
	if profile != "" && profile != evctl.Handwritten && profile != evctl.Generated {
		return Errorf(CodeInvalidLevel, "Invalid profile. Valid values are %s and %s", evctl.Handwritten, evctl.Generated)
	}
	return nil
}

// semantics returns the server's semantics, with the profile of a configuration if it has one.
func (c *Catalog) semantics(config Config) evctl.Semantics {
	sem := c.options.Semantics
	sem.Profile = cmp.Or(config.Profile, sem.Profile)
	return sem
}

// config returns the settings in force. Metadata and rule sets come from the nearest
// scope that has a configuration, and an alias is never inherited.
func (s *state) config(scope, defaultLevel string) (c Config) {
	found := false
	for _, name := range enclosing(scope) {
		outer := s.configs[name]
		if outer == nil {
			continue
		}
		if !found {
			if c, found = *outer, true; name != scope {
				c.Alias = ""
			}
		}
		c.Level = cmp.Or(c.Level, outer.Level)
		c.Normalize = cmp.Or(c.Normalize, outer.Normalize)
		c.ValidateFields = cmp.Or(c.ValidateFields, outer.ValidateFields)
		c.ValidateNewSchemas = cmp.Or(c.ValidateNewSchemas, outer.ValidateNewSchemas)
		c.ValidateRules = cmp.Or(c.ValidateRules, outer.ValidateRules)
		c.CompatibilityGroup = cmp.Or(c.CompatibilityGroup, outer.CompatibilityGroup)
		c.CompatibilityPolicy = cmp.Or(c.CompatibilityPolicy, outer.CompatibilityPolicy)
		c.Profile = cmp.Or(c.Profile, outer.Profile)
	}
	c.Level = cmp.Or(c.Level, defaultLevel)
	return c
}

// ownConfig returns a scope's own settings, with the level in force.
func (s *state) ownConfig(scope, defaultLevel string) (Config, bool) {
	inForce := s.config(scope, defaultLevel)
	own := s.configs[scope]
	if own == nil {
		return inForce, scope == ""
	}
	c := *own
	c.Level = inForce.Level
	return c, true
}

// Config returns the settings of a scope; with inherit, those in force.
func (c *Catalog) Config(ctx context.Context, scope string, inherit bool) (Config, error) {
	scope = Canonical(scope)
	return read(ctx, c, func(s *state) (Config, error) {
		if inherit {
			config := s.config(scope, c.options.Level)
			config.Profile = c.semantics(config).Profile
			return config, nil
		}
		if config, ok := s.ownConfig(scope, c.options.Level); ok {
			return config, nil
		}
		return Config{}, Errorf(CodeNoConfig, "Subject '%s' does not have subject-level compatibility configured", scope)
	})
}

// merged returns the configuration with the keys of an update replaced.
func (c *Config) merged(u ConfigUpdate) (next Config, err error) {
	fields := ConfigUpdate{}
	if c != nil {
		_ = json.Unmarshal(marshal(c), &fields)
	}
	for key, value := range u {
		switch {
		case key == "compatibility":
			fields["compatibilityLevel"] = value
		case !strings.EqualFold(key, "compatibilityLevel"):
			fields[key] = value
		}
	}
	data, err := json.Marshal(fields)
	if err == nil {
		err = json.Unmarshal(data, &next)
	}
	if err != nil {
		return next, Errorf(400, "%v", err)
	}
	next.Level, next.Profile = strings.ToUpper(next.Level), evctl.Profile(strings.ToLower(string(next.Profile)))
	return next, nil
}

// SetConfig changes the settings of a scope. It returns the update as the response echoes it.
func (c *Catalog) SetConfig(ctx context.Context, scope string, u ConfigUpdate) (ConfigUpdate, error) {
	scope = Canonical(scope)
	given, err := new(Config).merged(u)
	if err != nil {
		return nil, err
	}
	if level, ok := u["compatibility"]; ok && string(level) != "null" {
		_, err = parseLevel(given.Level)
	}
	if err = cmp.Or(err, checkProfile(given.Profile), checkScope(scope), checkScope(given.Alias), given.DefaultRuleSet.check(), given.OverrideRuleSet.check()); err != nil {
		return nil, err
	}
	if hasNUL(given) {
		return nil, Errorf(422, "The configuration contains a NUL byte")
	}
	var echo ConfigUpdate
	_ = json.Unmarshal(marshal(given), &echo)
	if level, ok := echo["compatibilityLevel"]; ok {
		echo["compatibility"] = level
		delete(echo, "compatibilityLevel")
	}
	return write(ctx, c, func(t *transaction) (ConfigUpdate, error) {
		next, err := t.configs[scope].merged(u)
		t.set(configKey(scope), &next)
		if len(u) == 0 && next.Level != "" { // Confluent answers an empty update with the level
			echo["compatibility"] = marshal(next.Level)
		}
		return echo, cmp.Or(err, t.checkWritable(scope))
	})
}

// DeleteConfig removes the settings of a scope, and returns them.
func (c *Catalog) DeleteConfig(ctx context.Context, scope string) (Config, error) {
	scope = Canonical(scope)
	return write(ctx, c, func(t *transaction) (Config, error) {
		old, ok := t.ownConfig(scope, c.options.Level)
		if !ok {
			return old, subjectNotFound(scope)
		}
		t.set(configKey(scope), nil)
		return old, t.checkWritable(scope)
	})
}

func (s *state) unfinished() bool { return s.modes[UnfinishedScope] != nil }

// mode returns the mode in force.
func (s *state) mode(scope string) string {
	if s.unfinished() {
		return Import
	}
	return s.configuredMode(scope)
}

// configuredMode returns the mode of the nearest scope, unless one overrides.
func (s *state) configuredMode(scope string) (mode string) {
	for _, name := range append(enclosing(scope), "") {
		switch own := s.modes[name]; {
		case own == nil:
		case *own == ReadOnlyOverride:
			return *own
		case name != "" || contextOf(scope) == DefaultContext:
			mode = cmp.Or(mode, *own)
		}
	}
	return cmp.Or(mode, ReadWrite)
}

func checkWritable(scope, mode string) error {
	if mode == ReadOnly || mode == ReadOnlyOverride {
		return wrongMode(scope, "is in read-only mode")
	}
	return nil
}

func (s *state) checkWritable(scope string) error { return checkWritable(scope, s.mode(scope)) }

// Mode returns the mode of a scope; with inherit, the one in force.
func (c *Catalog) Mode(ctx context.Context, scope string, inherit bool) (string, error) {
	scope = Canonical(scope)
	return read(ctx, c, func(s *state) (string, error) {
		if inherit {
			return s.mode(scope), nil
		} else if scope == "" {
			return s.configuredMode(scope), nil
		}
		if own := s.modes[scope]; own != nil {
			return *own, nil
		}
		return "", Errorf(CodeNoMode, "Subject '%s' does not have subject-level mode configured", scope)
	})
}

// SetMode sets the mode of a scope, and returns it in upper case. Without force, a change
// to Import needs a scope without live versions, and removes the soft-deleted ones.
func (c *Catalog) SetMode(ctx context.Context, scope, mode string, force bool) (string, error) {
	scope, mode = Canonical(scope), strings.ToUpper(mode)
	switch mode {
	case ReadWrite, ReadOnly, ReadOnlyOverride, Import:
	case "FORWARD":
		return "", Errorf(CodeNotPermitted, "The mode FORWARD is not supported")
	default:
		return "", Errorf(CodeInvalidMode, "Invalid mode. Valid values are READWRITE, READONLY and IMPORT.")
	}
	if err := checkScope(scope); err != nil {
		return "", err
	}
	return write(ctx, c, func(t *transaction) (string, error) {
		if mode == Import && !force && t.mode(scope) != Import {
			existing := t.inScope(scope)
			if newest(existing, Live) != nil {
				return "", Errorf(CodeNotPermitted, "Cannot import since found existing subjects")
			}
			if err := t.remove(existing); err != nil {
				return "", err
			}
		}
		t.set(modeKey(scope), &mode)
		return mode, nil
	})
}

// DeleteMode removes the mode of a scope, and returns it. With recursive, the subjects
// of a context lose theirs too.
func (c *Catalog) DeleteMode(ctx context.Context, scope string, recursive bool) (string, error) {
	scope = Canonical(scope)
	context, name := Split(scope)
	recursive = recursive && name == ""
	return write(ctx, c, func(t *transaction) (string, error) {
		old := t.mode(scope)
		if own := t.modes[scope]; own != nil {
			old = *own
			t.set(modeKey(scope), nil)
		} else if scope != "" && !recursive {
			return "", subjectNotFound(scope)
		}
		if recursive {
			for subject := range t.modes {
				if contextOf(subject) == context {
					t.set(modeKey(subject), nil)
				}
			}
		}
		return old, nil
	})
}
