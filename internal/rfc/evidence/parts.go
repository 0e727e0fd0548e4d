package evidence

import (
	"bytes"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Every file is part of a service, unless this file knows better. An addition to these lists
// ends the stored passes of the services that have such a file.

func matches(name, patterns string) bool {
	for pattern := range strings.FieldsSeq(patterns) {
		if ok, _ := path.Match(pattern, name); ok {
			return true
		}
	}
	return false
}

// isManifest names the files in which a build lists or locks its dependencies.
func isManifest(base string) bool {
	return matches(base, `go.mod go.sum go.work pom.xml *.gradle *.gradle.kts gradle.properties gradle.lockfile build.sbt
		package.json package-lock.json yarn.lock pnpm-lock.yaml pyproject.toml setup.py setup.cfg requirements*.txt Pipfile Pipfile.lock
		poetry.lock uv.lock *.csproj *.fsproj Directory.*.props packages.lock.json Gemfile Gemfile.lock Cargo.toml Cargo.lock
		composer.json composer.lock mix.exs mix.lock`)
}

// isAside reports whether a file or folder holds tests, documents, or the settings and output
// of tools. top says that it lies directly in the folder of a service or a build.
func isAside(name string, isDir, top bool) bool {
	base := path.Base(name)
	if isDir {
		return matches(base, ".git .github .gitlab .circleci .ci .idea .vscode .venv .gradle .*_cache .evctl* evctl.accepted node_modules __pycache__ __tests__ testdata *.Tests") ||
			top && matches(base, "test tests") || base == "test" && path.Base(path.Dir(name)) == "src"
	}
	return matches(base, `*_test.go test_*.py *_test.py conftest.py *_test.rb *_spec.rb *.test.[jt]s *.spec.[jt]s
		*.md *.rst *.adoc *.png *.jpg *.gif *.svg README README.txt LICENSE LICENSE.txt NOTICE CODEOWNERS
		.git* .editorconfig .pre-commit-config.yaml .DS_Store evctl.lock evctl.y*ml .evctl.y*ml evctl.*.y*ml evctl-*.json
		*.log *.out *.pid *.sarif *.prom *.ndjson *.swp *~`)
}

// outputText matches JUnit XML and evctl's page by their start, and a scrape of metrics as a whole.
const outputText = `^\s*((<\?xml[^>]*>\s*)?<testsuites?[\s/>]|(?i:<!doctype html>)(?s:.{0,1000})<meta name="generator" content="evctl|` +
	`# (HELP|TYPE) .*(\n(#.*|[\w:]*(\{.*\}[ \t]*|[ \t]+)[-+]?(\d|NaN|Inf).*)?)*$)`

// isOutput reports whether a file's text shows that a test, a report or a build wrote it. An empty
// file counts as output, because a shell creates the file before the program runs. A binary does until git tracks it.
func (w *walk) isOutput(name string, text []byte) bool {
	ext := path.Ext(name)
	switch {
	case len(text) == 0:
		return true
	case isBinary(text):
		return slices.Contains([]string{"", ".exe", ".test"}, ext) && !w.git.Files[name]
	case isManifest(path.Base(name)) || !slices.Contains([]string{"", ".json", ".xml", ".html", ".txt"}, ext):
		return false
	}
	if w.output == nil {
		w.output = regexp.MustCompile(outputText)
	}
	return isReport(text) || w.output.Match(text)
}

func isBinary(text []byte) bool { return bytes.IndexByte(text[:min(len(text), 1024)], 0) >= 0 }

// isReport recognises evidence, SARIF and evctl's reports by the members of their top object.
func isReport(text []byte) bool {
	var top struct {
		Evidence int `json:"evctl_evidence"`
		Version  any
		Tool     string
		Runs     []struct{ Tool struct{ Driver any } }
	}
	_ = json.Unmarshal(text, &top) // a member of another type stays zero
	program, _, _ := strings.Cut(top.Tool, " ")
	return top.Evidence > 0 || top.Version != nil && program == "evctl" || top.Version == "2.1.0" && len(top.Runs) > 0 && top.Runs[0].Tool.Driver != nil
}
