package project

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A Setting is a key of an application's configuration. One without a key stands for a file that could not be read.
type Setting struct {
	File       string
	Key, Value string
	InProfile  bool // it holds only while some profile is active
}

// Settings reads a module's application.properties and application.yml, with their profiles except that for tests.
func Settings(files fs.FS, m *Module) (all []Setting) {
	fileName := regexp.MustCompile(`^application(-.+)?\.(properties|ya?ml)$`)
	for _, folder := range []string{"resources", "resources/config"} {
		folder = path.Join(m.Dir, mainSources[1:], folder)
		listed, _ := fs.ReadDir(files, folder) // most modules lack one of them
		for _, d := range listed {
			match := fileName.FindStringSubmatch(d.Name())
			if match == nil || match[1] == "-test" {
				continue
			}
			name := path.Join(folder, d.Name())
			for _, s := range readSettings(files, name) {
				s.File, s.InProfile = name, s.InProfile || match[1] != ""
				all = append(all, s)
			}
		}
	}
	return all
}

func readSettings(files fs.FS, name string) (all []Setting) {
	unreadable := []Setting{{}}
	text, err := readFile(files, name)
	if err != nil {
		return unreadable
	}
	if path.Ext(name) == ".properties" {
		return propertySettings(string(text))
	}
	mavenVariable := regexp.MustCompile(`@[\w.-]+@`) // the build replaces it, and YAML does not allow it
	documents, err := yamldoc.ParseAll(name, mavenVariable.ReplaceAllLiteral(text, []byte("${build}")))
	if err != nil {
		return unreadable
	}
	for _, d := range documents {
		all = append(all, markProfiles(yamlSettings("", d.Root()))...)
	}
	return all
}

func propertySettings(text string) (all []Setting) {
	text = regexp.MustCompile(`\\\r?\n[ \t]*`).ReplaceAllString(text, "")
	line := regexp.MustCompile(`(?m)^[ \t]*([^\s#!=:][^\s=:]*)[ \t]*[=:]?(.*)$`)
	for document := range strings.SplitSeq(text, "\n#---") {
		var settings []Setting
		for _, match := range line.FindAllStringSubmatch(document, -1) {
			settings = append(settings, Setting{Key: match[1], Value: strings.TrimSpace(match[2])})
		}
		all = append(all, markProfiles(settings)...)
	}
	return all
}

func yamlSettings(key string, node yamldoc.Node) (all []Setting) {
	if !node.IsMapping() && key != "" {
		return []Setting{{Key: key, Value: node.Text()}}
	}
	for _, e := range node.Entries() {
		all = append(all, yamlSettings(strings.TrimPrefix(key+"."+e.Key, "."), e.Value)...)
	}
	return all
}

// markProfiles marks the settings of one document that hold only in a profile. Quarkus writes it before a key, as in %prod.key.
func markProfiles(document []Setting) (all []Setting) {
	isProfile := slices.ContainsFunc(document, func(s Setting) bool {
		return s.Key == "spring.profiles" || strings.HasPrefix(s.Key, "spring.config.activate.")
	})
	for _, s := range document {
		s.InProfile = isProfile
		if profile, key, hasKey := strings.Cut(s.Key, "."); hasKey && strings.HasPrefix(profile, "%") {
			if profile == "%test" || profile == "%dev" {
				continue
			}
			s.Key, s.InProfile = key, true
		}
		all = append(all, s)
	}
	return all
}
