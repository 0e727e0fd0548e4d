package config

import (
	"io/fs"
	"path"
)

// JVM says how lint reads Java and Kotlin.
type JVM struct {
	Enabled bool     `yaml:"enabled"` // evctl check reads the classes too, and requires them
	Strict  bool     `yaml:"strict"`  // the findings in jvm.Result.Extended, and those of payloads, may be errors
	Classes []string `yaml:"classes"` // globs of further folders of class files, relative to each module
	Jars    []string `yaml:"jars"`    // globs of jars whose code is followed
	Exclude []string `yaml:"exclude"` // globs of sources, or of their folders, that are left out
}

// Excludes reports whether a source is left out.
func (j JVM) Excludes(file string) bool { return covers(j.Exclude, file) }

func (c *Config) checkJVM() error {
	lists := map[string][]string{"classes": c.Lint.JVM.Classes, "jars": c.Lint.JVM.Jars, "exclude": c.Lint.JVM.Exclude}
	for _, key := range []string{"classes", "jars", "exclude"} {
		for i, glob := range lists[key] {
			at := []any{"lint", "jvm", key, i}
			if _, err := path.Match(glob, ""); err != nil || glob == "" {
				return c.errorAt(at, "%q is not a valid glob", glob)
			}
			if key != "jars" && !fs.ValidPath(path.Clean(glob)) {
				return c.errorAt(at, "%q leaves its folder: want a relative path without ..", glob)
			}
		}
	}
	return nil
}
