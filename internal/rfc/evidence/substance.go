package evidence

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// Substance returns a digest for each of a service's own files that can correct a failure: code, configuration,
// dependencies and binaries, without comments and layout. In doubt, a file is part of the [State], because
// a change of that ends a pass, and is no part of the substance, because a change of that ends a failure.
func (t Tree) Substance(folder string, inputs []string) (State, error) {
	t.own = true
	w, err := t.walk(folder, inputs)
	substance, patterns := State{}, map[string]*regexp.Regexp{}
	for name, digest := range w.digests {
		text, unread := fs.ReadFile(t.FS, name)
		comment, known := commentOf(path.Base(name))
		switch {
		case unread != nil || isBinary(text): // also a link or a submodule
			substance[Relative(folder, name)] = digest
		case known:
			if patterns[comment] == nil {
				patterns[comment] = regexp.MustCompile(`"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|` + comment)
			}
			if text = bare(name, text, patterns[comment]); len(text) > 0 {
				substance[Relative(folder, name)] = short(text)
			}
		}
	}
	return substance, err
}

// commentOf returns the pattern of a comment in a file of code or configuration.
func commentOf(base string) (pattern string, known bool) {
	const hash, slashes, block = `(?m:(?:^|[ \t])#.*)`, `//.*`, `|/\*(?s:.*?)\*/`
	switch {
	case matches(base, `*.go go.mod go.work *.java *.kt *.kts *.scala *.sbt *.groovy *.gradle *.cs *.fs *.js *.[mc][jt]s *.ts *.[jt]sx *.json *.avsc *.proto
		*.rs *.php *.c *.cc *.cpp *.h *.hpp *.swift *.dart *.zig`):
		return slashes + block, true
	case matches(base, "*.sql *.lua *.hs"):
		return `--.*` + block, true
	case matches(base, "*.xml *.config *.csproj *.fsproj *.props"):
		return `<!--(?s:.*?)-->`, true
	case matches(base, "*.clj *.edn *.ini"):
		return `(?m:^[ \t]*[;#].*)`, true
	case matches(base, "*.erl"):
		return `%.*`, true
	}
	return hash, isManifest(base) || matches(base, `*.py *.rb *.ru *.ex *.exs *.pl *.sh *.yaml *.yml *.toml *.properties *.conf *.cfg *.tf *.tpl *.graphql
		.env .env.* *.env Dockerfile* *.Dockerfile Containerfile Makefile Procfile`)
}

// bare drops comments, empty lines and the space around a line, except for indentation that has a meaning.
// The pattern matches a string or a comment.
func bare(name string, text []byte, pattern *regexp.Regexp) (out []byte) {
	text = pattern.ReplaceAllFunc(canonical(text), func(match []byte) []byte {
		if match[0] == '"' || match[0] == '\'' {
			return match
		}
		return nil
	})
	indented := matches(path.Ext(name), ".py .yaml .yml .fs .hs")
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimRight(line, " \t\n"); !indented {
			line = strings.TrimSpace(line)
		}
		if line != "" {
			out = append(append(out, line...), '\n')
		}
	}
	return out
}

// canonical returns the same text for JSON that differs only in layout and the order of keys.
func canonical(text []byte) []byte {
	text = normalised(text)
	var value any
	decoder := json.NewDecoder(bytes.NewReader(text))
	if decoder.UseNumber(); !json.Valid(text) || decoder.Decode(&value) != nil {
		return text
	}
	text, _ = json.Marshal(value)
	return text
}
