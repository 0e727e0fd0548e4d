package jackson

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// An entry is a key of an application's configuration. One without a key stands for a file that could not be read.
type entry struct {
	file       string
	key, value string // the key is in lower case, with dashes
	inProfile  bool
}

// entries returns the configuration of the applications that hold a module.
func (x *Index) entries(module *project.Module) (all []entry) {
	for _, m := range x.modules {
		if !m.Sees(module) && !module.Sees(m) {
			continue
		}
		if _, isRead := x.properties[m]; !isRead {
			x.properties[m] = readEntries(x.files, m.Dir)
		}
		all = append(all, x.properties[m]...)
	}
	return all
}

// readEntries reads the configuration files of a module, without those of the profile for tests.
func readEntries(files fs.FS, module string) (all []entry) {
	fileName := regexp.MustCompile(`^application(-.+)?\.(properties|ya?ml)$`)
	for _, folder := range []string{"src/main/resources", "src/main/resources/config"} {
		listed, _ := fs.ReadDir(files, path.Join(module, folder)) // most modules lack one of them
		for _, d := range listed {
			match := fileName.FindStringSubmatch(d.Name())
			if match == nil || match[1] == "-test" {
				continue
			}
			name := path.Join(module, folder, d.Name())
			for _, e := range readFile(files, name) {
				e.file, e.inProfile = name, e.inProfile || match[1] != ""
				all = append(all, e)
			}
		}
	}
	return all
}

func readFile(files fs.FS, name string) []entry {
	unreadable := []entry{{}}
	if info, err := fs.Stat(files, name); err != nil || !info.Mode().IsRegular() || info.Size() > yamldoc.MaxBytes {
		return unreadable
	}
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return unreadable
	}
	if path.Ext(name) == ".properties" {
		return parseProperties(string(text))
	}
	mavenVariable := regexp.MustCompile(`@[\w.-]+@`) // the build replaces it, and YAML does not allow it
	documents, err := yamldoc.ParseAll(name, mavenVariable.ReplaceAll(text, []byte("filtered")))
	if err != nil {
		return unreadable
	}
	var all []entry
	for _, d := range documents {
		all = append(all, inDocument(flatten("", d.Root()))...)
	}
	return all
}

func parseProperties(text string) (all []entry) {
	text = regexp.MustCompile(`\\\r?\n\s*`).ReplaceAllString(text, "")
	line := regexp.MustCompile(`(?m)^[ \t]*([^\s#!=:][^\s=:]*)[ \t]*[=:]?(.*)$`)
	for document := range strings.SplitSeq(text, "\n#---") {
		var entries []entry
		for _, match := range line.FindAllStringSubmatch(document, -1) {
			entries = append(entries, entry{key: match[1], value: strings.TrimSpace(match[2])})
		}
		all = append(all, inDocument(entries)...)
	}
	return all
}

func flatten(key string, node yamldoc.Node) (all []entry) {
	if !node.IsMapping() && key != "" {
		return []entry{{key: key, value: node.Text()}}
	}
	for _, e := range node.Entries() {
		all = append(all, flatten(strings.TrimPrefix(key+"."+e.Key, "."), e.Value)...)
	}
	return all
}

// inDocument gives the keys of one document their usual spelling, and marks those that hold only in a profile.
func inDocument(entries []entry) (all []entry) {
	isProfile := slices.ContainsFunc(entries, func(e entry) bool { return among(e.key, "spring.config.activate.* spring.profiles") })
	for _, e := range entries {
		e.inProfile = isProfile
		if profile, key, _ := strings.Cut(e.key, "."); strings.HasPrefix(profile, "%") { // as in Quarkus
			if profile == "%test" || profile == "%dev" {
				continue
			}
			e.key, e.inProfile = key, true
		}
		words := strings.Split(e.key, ".")
		for i, word := range words {
			words[i] = strings.ReplaceAll(snakeCase(word), "_", "-")
		}
		e.key = strings.Join(words, ".")
		all = append(all, e)
	}
	return all
}

// configured returns the changes that a configuration makes to the framework's mapper.
// A setting varies if two entries differ in it, or if only a profile has it.
func configured(entries []entry) (changes Mapper) {
	general := map[string]bool{}
	for _, e := range entries {
		var one Mapper
		switch {
		case e.key == "":
			changes.refuse(e.file + " could not be read")
		case !one.readEntry(e):
			changes.refuse(e.file + " sets " + e.key)
		}
		for key, value := range one.settings {
			if earlier, isSet := changes.settings[key]; isSet && earlier != value {
				value = varies
			}
			changes.set(key, value)
			general[key] = general[key] || !e.inProfile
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

// readEntry applies one entry, and reports whether its effect is known.
func (m *Mapper) readEntry(e entry) bool {
	key, isForJackson := cutAccessor(e.key, "spring.jackson.", "spring.jackson2.", "quarkus.jackson.")
	constant := func(text string) string { return strings.ToUpper(strings.ReplaceAll(text, "-", "_")) }
	value := constant(e.value)
	if strings.Contains(value, "${") {
		value = varies
	}
	switch {
	case !isForJackson, among(key, harmlessKeys):
	case key == "property-naming-strategy":
		return value != varies && m.setNaming(e.value)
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

// namesVersion3 reports whether an entry names Spring's serializer for Jackson 3.
func (e entry) namesVersion3() bool { return simpleName(e.value) == "JacksonJsonSerializer" }

// checkSerializer refuses a mapper if an entry gives Kafka a serializer of values that may write other JSON, or none.
func (m *Mapper) checkSerializer(e entry) {
	isSerializer := strings.HasSuffix(e.key, "value-serializer") || strings.HasSuffix(e.key, "value.serializer")
	isSprings := strings.HasPrefix(e.value, "org.springframework.") && among(simpleName(e.value), serializerClasses)
	takesNoObjects := strings.HasPrefix(e.value, "org.apache.kafka.") // it belongs to another template
	if isSerializer && !isSprings && !takesNoObjects {
		m.refuse(e.file + " sets the serializer " + e.value)
	}
}
