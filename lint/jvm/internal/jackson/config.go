package jackson

import (
	"strings"

	"github.com/evctl/evctl/internal/syntax/appconfig"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// Key returns one spelling for the keys that Spring treats alike: orderPaid and order_paid give order-paid.
func Key(name string) string {
	return strings.NewReplacer("._", ".", "-_", "-", "_", "-").Replace(snakeCase(name))
}

// settingsOf returns the configuration of the applications that hold a module. Its keys are spelled by Key.
func (x *Index) settingsOf(module *project.Module) (all []appconfig.Setting) {
	for _, m := range x.modules {
		if m != module && !m.Sees(module) && !module.Sees(m) {
			continue
		}
		if _, isRead := x.settings[m]; !isRead {
			x.settings[m] = appconfig.Read(x.files, m.Dir)
			for i, s := range x.settings[m] {
				x.settings[m][i].Key = Key(s.Key)
			}
		}
		all = append(all, x.settings[m]...)
	}
	return all
}

// Configured returns the changes that a module's configuration makes to the framework's mapper.
// A setting varies if two keys differ in it, or if only a profile has it.
func (x *Index) Configured(module *project.Module) (changes Mapper) {
	general := map[string]bool{}
	for _, s := range x.settingsOf(module) {
		var one Mapper
		switch {
		case s.Key == "":
			changes.refuse(s.File + " could not be read")
		case !one.readKey(s):
			changes.refuse(s.File + " sets " + s.Key)
		}
		for key, value := range one.settings {
			if earlier, isSet := changes.settings[key]; isSet && earlier != value {
				value = varies
			}
			changes.set(key, value)
			general[key] = general[key] || s.Profile == ""
		}
	}
	for key, isGeneral := range general {
		if !isGeneral {
			changes.set(key, varies)
		}
	}
	return changes
}

// harmlessKeys lists the keys below spring.jackson and quarkus.jackson that change no name and no JSON type.
const harmlessKeys = `deserialization.* parser.* read.* json.read.* constructor-detector default-leniency locale time-zone timezone
	fail-on-* accept-case-insensitive-enums find-and-add-modules`

// readKey applies one key, and reports whether its effect is known.
func (m *Mapper) readKey(s appconfig.Setting) bool {
	key, isForJackson := cutPrefix(s.Key, "spring.jackson.", "spring.jackson2.", "quarkus.jackson.")
	constant := func(text string) string { return strings.ToUpper(strings.ReplaceAll(text, "-", "_")) }
	value := constant(s.Value)
	if strings.Contains(value, "${") {
		value = varies
	}
	switch {
	case !isForJackson, among(key, harmlessKeys):
	case key == "property-naming-strategy":
		return value != varies && m.setNaming(s.Value)
	case key == "default-property-inclusion", key == "serialization-inclusion":
		m.set(inclusionSetting, value)
	case key == "date-format":
		m.set(dateFormat, on)
	case strings.HasPrefix(key, "visibility."):
		m.setVisibility(constant(simpleName(key)), value)
	default:
		return m.setFeature(constant(simpleName(key)), strings.ToLower(value))
	}
	return true
}

// namesVersion3 reports whether a setting names Spring's serializer for Jackson 3.
func namesVersion3(s appconfig.Setting) bool { return simpleName(s.Value) == "JacksonJsonSerializer" }

func isForQuarkus(s appconfig.Setting) bool { return hasPrefix(s.Key, "quarkus.", "mp.messaging.") }

// configuredSerializers returns the classes that a configuration names as Kafka's serializer of values.
func configuredSerializers(settings []appconfig.Setting) (names []string) {
	for _, s := range settings {
		if strings.HasSuffix(s.Key, "value-serializer") || strings.HasSuffix(s.Key, valueSerializer) {
			names = append(names, s.Value)
		}
	}
	return names
}
