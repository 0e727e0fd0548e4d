package jackson

import (
	"cmp"
	"maps"
	"slices"
)

// A Mapper holds the settings of an ObjectMapper that bear on what it writes.
type Mapper struct {
	Naming  Naming
	Unknown string   // why the settings are not known
	Files   []string // the sources that set up the mapper

	settings map[string]string
	custom   []string // the classes that have a custom serializer or a mix-in
}

// The keys of settings. Those of visibility are the elements of @JsonAutoDetect.
const (
	version            = "version"
	namingSetting      = "naming"
	inclusionSetting   = "inclusion"
	dateTimestamps     = "WRITE_DATES_AS_TIMESTAMPS"
	durationTimestamps = "WRITE_DURATIONS_AS_TIMESTAMPS"
	dateFormat         = "date format"
	kotlinModule       = "Kotlin module"
	parameterNames     = "module for parameter names"
	fieldVisibility    = "fieldVisibility"
	getterVisibility   = "getterVisibility"
	isGetterVisibility = "isGetterVisibility"
)

// The values of a setting that is a switch. Any setting varies if the mappers that may write a value differ in it.
const (
	on     = "true"
	off    = "false"
	varies = "?"
)

func newMapper(isVersion3 bool) Mapper {
	if isVersion3 {
		return Mapper{settings: map[string]string{version: "3", dateTimestamps: off, durationTimestamps: off, parameterNames: on}}
	}
	return Mapper{settings: map[string]string{version: "2", dateTimestamps: on, durationTimestamps: on}}
}

func (m *Mapper) isVersion3() bool { return m.settings[version] == "3" }

func (m *Mapper) set(key, value string) {
	if m.settings == nil {
		m.settings = map[string]string{}
	}
	m.settings[key] = value
}

func (m *Mapper) refuse(reason string) {
	m.Unknown = cmp.Or(m.Unknown, "the mapper's settings are not known: "+reason)
}

// apply adds changes to a mapper that has its defaults.
func (m *Mapper) apply(changes Mapper) {
	maps.Copy(m.settings, changes.settings)
	m.custom = slices.Concat(m.custom, changes.custom)
	m.Unknown = cmp.Or(m.Unknown, changes.Unknown)
	m.Naming = Naming(m.settings[namingSetting])
	if m.Naming == varies {
		m.Naming = ""
		m.refuse("the naming strategy differs between the application's mappers or profiles")
	}
}

// either returns what is known of a mapper that is one of several.
func either(candidates []Mapper) Mapper {
	m := Mapper{settings: map[string]string{}}
	for _, c := range candidates {
		changes := Mapper{Unknown: c.Unknown, custom: c.custom}
		for key, value := range c.settings {
			if slices.ContainsFunc(candidates, func(other Mapper) bool { return other.settings[key] != value }) {
				value = varies
			}
			changes.set(key, value)
		}
		m.apply(changes)
	}
	if m.settings[version] == varies {
		m.refuse("the application has mappers of Jackson 2 and of Jackson 3")
	}
	return m
}

// setNaming takes the name of a strategy, and reports whether it is known.
func (m *Mapper) setNaming(text string) bool {
	naming, isKnown := ParseNaming(text)
	m.set(namingSetting, string(naming))
	return isKnown
}

// The features that change no name and no JSON type, and those that change none while they are off.
const (
	harmlessFeatures = `ACCEPT_* ADJUST_* ALLOW_* AUTO_CLOSE_* CLOSE_* DEFAULT_VIEW_INCLUSION ESCAPE_* FAIL_ON_* FLUSH_* IGNORE_UNKNOWN
		INDENT_OUTPUT ORDER_* READ_* SORT_* WRITE_BIGDECIMAL_AS_PLAIN WRITE_DATE_* WRITE_DATES_WITH_*
		WRITE_ENUMS_TO_LOWERCASE WRITE_ENUMS_USING_TO_STRING WRITE_NULL_MAP_VALUES`
	offFeatures = "WRAP_ROOT_VALUE WRITE_ENUMS_USING_INDEX WRITE_NUMBERS_AS_STRINGS WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED"
)

// setFeature takes a feature that is on, off or varies, and reports whether its effect is known.
func (m *Mapper) setFeature(feature, state string) bool {
	switch feature {
	case dateTimestamps, durationTimestamps:
		m.set(feature, state)
	default:
		return among(feature, harmlessFeatures) || among(feature, offFeatures) && state == off
	}
	return true
}

// setVisibility takes a constant of PropertyAccessor and one of Visibility.
func (m *Mapper) setVisibility(accessor, level string) {
	for key, name := range map[string]string{fieldVisibility: "FIELD", getterVisibility: "GETTER", isGetterVisibility: "IS_GETTER"} {
		if accessor == name || accessor == "ALL" {
			m.set(key, level)
		}
	}
}
