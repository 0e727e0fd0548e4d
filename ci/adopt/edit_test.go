package adopt

import (
	"slices"
	"strings"
	"testing"
)

func TestHookIsAddedToTheManagersFile(t *testing.T) {
	const command = "    evctl:\n      run: evctl check --staged\n"
	const hook = "pre-commit:\n  commands:\n" + command
	const repo = "- repo: https://github.com/evctl/evctl\n  rev: \"v1.0.0\"\n  hooks:\n    - id: evctl\n"
	const addToHook = "evctl check --staged || exit"
	const husky8 = "#!/usr/bin/env sh\n. \"$(dirname -- \"$0\")/_/husky.sh\"\n"
	crlf := strings.NewReplacer("\n", "\r\n").Replace
	for name, test := range map[string]struct{ file, before, after string }{ // without after, a note is wanted
		"commands":     {"lefthook.yml", "pre-commit:\n  commands:\n# c\n    a: {run: b}", hook + "# c\n    a: {run: b}\n"},
		"jobs":         {".lefthook.yaml", "pre-commit:\n  jobs: [{run: a}]\n", hook + "  jobs: [{run: a}]\n"},
		"comments":     {".config/lefthook.yml", "# pre-commit:\n", "# pre-commit:\n" + hook},
		"empty hook":   {"lefthook.yml", "pre-commit:\ncolors: false\n", ""},
		"flow":         {"lefthook.yml", "pre-commit: {commands: {a: {run: b}}}\n", ""},
		"alias":        {"lefthook.yml", "pre-push: &a\n  commands:\n    a: {run: b}\npre-commit: *a\n", ""},
		"toml":         {"lefthook.toml", "", ""},
		"repos":        {preCommitFile, "repos: # all\n-   repo: meta\nfail_fast: true\n", "repos: # all\n" + repo + "-   repo: meta\nfail_fast: true\n"},
		"BOM and CRLF": {preCommitFile, crlf("\ufeffrepos:\n- repo: meta\n"), crlf("\ufeffrepos:\n" + repo + "- repo: meta\n")},
		"invalid":      {preCommitFile, "repos: [\n", ""},
		"husky 8":      {".husky/pre-commit", husky8 + "exec a\n", husky8 + addToHook + "\nexec a\n"},
		"husky 9":      {".husky/pre-commit", "npm test\n", addToHook + "\nnpm test\n"},
		"no shell":     {".husky/pre-commit", "#!/usr/bin/env node\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := &Survey{Root: t.TempDir(), options: Options{EditHooks: true}}
			write(t, s.Root, test.file, test.before)
			write(t, s.Root, "go.mod", "module shop\n")
			s.Framework = s.hookManager()
			p := s.Plan("v1.0.0")
			if test.after == "" {
				noted := slices.ContainsFunc(p.Notes, func(n Note) bool { return n.Path == test.file && n.Add != "" })
				if len(p.Edits) > 0 || !noted {
					t.Errorf("edits %+v, notes %+v", p.Edits, p.Notes)
				}
				return
			}
			if len(p.Edits) != 1 || p.Edits[0].Text != test.after {
				t.Fatalf("edits %+v, want\n%s", p.Edits, test.after)
			}
			if _, err := s.Write(p); err != nil {
				t.Fatal(err)
			}
			if again := s.Plan("v1.0.0"); len(again.Edits) > 0 || again.Notes[0].Add != "" {
				t.Errorf("a second plan has edits %+v, notes %+v", again.Edits, again.Notes)
			}
		})
	}
}

func TestHookNeedsNoGo(t *testing.T) {
	const withPackage = `{"optionalDependencies": {"@evctl/cli-linux-x64": "file:evctl.npm.tgz"}}`
	for _, test := range []struct{ manifest, file, text, want string }{
		{"{}", preCommitFile, "repos:\n- repo: meta\n", "entry: evctl check --staged\n      language: system\n"},
		{withPackage, preCommitFile, "repos:\n- repo: meta\n", "entry: node_modules/.bin/evctl check --staged\n"},
		{withPackage, "lefthook.yml", "colors: false\n", "run: node_modules/.bin/evctl check --staged\n"},
		{withPackage, ".husky/pre-commit", "npm test\n", "node_modules/.bin/evctl check --staged || exit\n"},
	} {
		s := &Survey{Root: t.TempDir(), options: Options{EditHooks: true}}
		write(t, s.Root, "package.json", test.manifest)
		write(t, s.Root, test.file, test.text)
		s.Framework = s.hookManager()
		p := s.Plan("v1.0.0")
		if len(p.Edits) != 1 || !strings.Contains(p.Edits[0].Text, test.want) {
			t.Fatalf("%s: edits %+v, want %q", test.file, p.Edits, test.want)
		}
		if _, err := s.Write(p); err != nil {
			t.Fatal(err)
		}
		if again := s.Plan("v1.0.0"); len(again.Edits) > 0 {
			t.Errorf("%s: a second plan has edits %+v", test.file, again.Edits)
		}
	}
}

func FuzzInsertYAMLKeepsEveryLine(f *testing.F) {
	f.Add("a:\n  b: # c\n\n    d: e")
	f.Fuzz(func(t *testing.T, text string) {
		rest, ok := insertYAML(text+"\n", "x: y", "a", "b")
		if !ok {
			return
		}
		for line := range strings.Lines(text) {
			if _, rest, ok = strings.Cut(rest, line); !ok {
				t.Fatalf("lost %q", line)
			}
		}
	})
}
