package evidence

import (
	"bytes"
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

// outputStart matches the start of evidence, SARIF, evctl's reports, JUnit XML and a scrape of metrics.
const outputStart = `^\s*(\{[^\[]*("evctl_evidence"|"tool":\s*"evctl|"runs":\s*\[\s*\{)|(<\?xml[^>]*>\s*)?<testsuite|# (HELP|TYPE) |(?i:<!doctype html>)(?s:.*)<meta name="generator" content="evctl)`

// isOutput reports whether a file's text shows that a test, a report or a build wrote it. An empty
// file counts as output, because a shell creates the file before the program runs.
func (w *walk) isOutput(name string, text []byte) bool {
	start, ext := text[:min(len(text), 1024)], path.Ext(name)
	if w.output == nil {
		w.output = regexp.MustCompile(outputStart)
	}
	return len(text) == 0 || slices.Contains([]string{"", ".exe", ".test"}, ext) && bytes.IndexByte(start, 0) >= 0 ||
		slices.Contains([]string{"", ".json", ".xml", ".html", ".txt"}, ext) && w.output.Match(start)
}
