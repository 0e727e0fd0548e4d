// Package appconfig reads the configuration of a Spring or Quarkus application, without running it.
//
// Call [Read] for a module's settings, then [Channels] for the topics that they name.
// Environment variables are not known, so a placeholder has the value of a setting, or its default.
package appconfig

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A Setting is a key of an application's configuration. One without a key stands for a file that could not be read.
type Setting struct {
	File       string
	Key, Value string
	Profile    string // the profile or condition under which it holds; empty if it always holds
}

// Read reads a module's application.properties and application.yml, with their profiles except that for tests.
func Read(files fs.FS, module string) (all []Setting) {
	fileName := regexp.MustCompile(`^application(?:-(.+))?\.(properties|ya?ml)$`)
	for _, folder := range []string{"resources", "resources/config"} {
		folder = path.Join(module, "src/main", folder)
		listed, _ := fs.ReadDir(files, folder) // most modules lack one of them
		for _, d := range listed {
			match := fileName.FindStringSubmatch(d.Name())
			if match == nil || match[1] == "test" {
				continue
			}
			name := path.Join(folder, d.Name())
			for _, s := range readSettings(files, name) {
				s.File, s.Profile = name, cmp.Or(match[1], s.Profile)
				all = append(all, s)
			}
		}
	}
	return all
}

// maxBytes bounds one file.
const maxBytes = 16 << 20

func readSettings(files fs.FS, name string) (all []Setting) {
	unreadable := []Setting{{}}
	info, err := fs.Stat(files, name)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxBytes {
		return unreadable
	}
	text, err := fs.ReadFile(files, name)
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
	text = strings.TrimPrefix(text, "\uFEFF")
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	continuation := regexp.MustCompile(`\\\n[ \t]*`)
	text = continuation.ReplaceAllString(text, "")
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

// markProfiles marks the settings of one document that hold only in a profile. Quarkus writes it before a key, as in %prod.key or %prod,staging.key.
func markProfiles(document []Setting) (all []Setting) {
	condition := ""
	for _, s := range document {
		if s.Key == "spring.profiles" || strings.HasPrefix(s.Key, "spring.config.activate.") {
			condition = cmp.Or(s.Value, s.Key) // a list has no text
		}
	}
	for _, s := range document {
		prefix, key, hasKey := strings.Cut(s.Key, ".")
		if !hasKey || !strings.HasPrefix(prefix, "%") {
			s.Profile = condition
			all = append(all, s)
			continue
		}
		for profile := range strings.SplitSeq(prefix[1:], ",") {
			if profile != "test" && profile != "dev" {
				all = append(all, Setting{Key: key, Value: s.Value, Profile: cmp.Or(profile, prefix)})
			}
		}
	}
	return all
}
