package subjects

import (
	"context"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm"
)

// findClass returns the Java or Kotlin class that a value of --from-type stands for.
// If the project has no such code, it returns the error that is given as otherwise.
func findClass(ctx context.Context, cfg *config.Config, disk fs.FS, name, subject string, otherwise error) (t sourceType, err error) {
	settings := cfg.Lint.JVM
	result, err := jvm.Run(ctx, jvm.Options{
		Root: cfg.Root, Classes: settings.Classes, Jars: settings.Jars, Skips: settings.Excludes, Sinks: cfg.Lint.Sinks,
		Type: strings.ReplaceAll(name, "$", "."),
	})
	if err != nil {
		return t, err
	}
	all := codefacts.Open(result.Facts).Payloads
	matches := slices.DeleteFunc(slices.Clone(all), func(p codefacts.Payload) bool { return !p.Declared || p.Events != nil })
	switch {
	case len(matches) == 0 && (len(result.Modules) == 0 || exists(disk, "go.mod") && len(result.Uncompiled) == 0):
		return t, otherwise
	case len(matches) == 0:
		return t, usage.Errorf("name a class like com.example.OrderPaid, and compile first, with mvn compile or gradle classes",
			"--from-type %s: the project has no such type, or no fresh class file of it", name)
	case len(matches) > 1:
		var choices []string
		for _, p := range matches {
			choices = append(choices, p.Function+" in "+p.Position.File)
		}
		return t, usage.Errorf("name one with its package: "+strings.Join(choices, ", "), "--from-type %s matches %d classes: want one", name, len(matches))
	}
	p := matches[0]
	root, kind := p.Resolve(p.Shape)
	if kind == codefacts.Opaque {
		return t, usage.Errorf("name the class that is encoded in its place, or write the schema by hand",
			"%s: the JSON of %s is not known: %s", p.Position.File, root.Name, root.Unknown)
	}
	source, err := fs.ReadFile(disk, p.Position.File)
	t = sourceType{name: root.Name, payload: p, marked: edit{file: p.Position.File, text: string(source)}, next: "compile again, and commit these files together"}
	isDirective := func(other codefacts.Payload) bool {
		return other.Declared && !other.Consumer && other.Function == p.Function && slices.Contains(other.Events, subject)
	}
	if i := slices.IndexFunc(all, isDirective); i >= 0 {
		t.payload, t.hasDirective = all[i], true
	} else {
		t.marked.text = withDirective(t.marked.text, p.Position.Line, subject)
	}
	return t, err
}

// withDirective returns a source with //evctl:event above a line.
func withDirective(source string, line int, subject string) string {
	lines := strings.SplitAfter(source, "\n")
	i := min(line, len(lines)) - 1
	indent := lines[i][:len(lines[i])-len(strings.TrimLeft(lines[i], " \t"))]
	newline := "\n"
	if strings.Contains(source, "\r\n") {
		newline = "\r\n"
	}
	return strings.Join(slices.Insert(lines, i, indent+"// evctl:event "+subject+newline), "")
}
