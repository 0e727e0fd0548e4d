package adopt

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/confined"
)

const (
	hookPurpose   = "checks what a commit touches"
	preCommitFile = ".pre-commit-config.yaml"
)

// localPreCommitEntry runs an evctl that is installed already.
const localPreCommitEntry = `- repo: local
  hooks:
    - id: evctl
      name: evctl check
      entry: %s
      language: system
      pass_filenames: false
      always_run: true`

// keepExitCode follows a command whose exit code a later line of the hook would replace.
const keepExitCode = " || exit"

// Patterns of a hook's step, which runs either the binary or the jar.
const (
	runsJar   = `([^#"'\n]*[\s;&|(/])?java .*-jar .* check --staged\b`
	runsCheck = "(" + runsEvctl + "|" + runsJar + ")"
)

// hook returns the command that checks a commit, and a git hook that runs it. The binary of the npm
// package is named by its path, because only some hook managers put that folder on PATH.
func (s *Survey) hook() (command, script string) {
	const arguments = " check --staged"
	manifest, _ := confined.ReadFile(s.Root, s.absolute("package.json"))
	switch jar := s.jar(); {
	case jar != "":
		command = "java -jar " + sources.ShellWord(jar) + arguments
	case strings.Contains(string(manifest), `"@evctl/cli-`):
		command = "node_modules/.bin/evctl" + arguments
	default:
		return "evctl" + arguments, templates.Hook()
	}
	return command, "#!/bin/sh\nexec " + command + "\n"
}

// jar returns the path of the jar that started evctl, or "". A path outside the
// repository holds on one machine only, so a hook that the team shares gets none.
func (s *Survey) jar() string {
	jar := os.Getenv("EVCTL_JAR")
	if rel, err := filepath.Rel(realPath(s.Root), jar); err == nil && filepath.IsLocal(rel) {
		return filepath.ToSlash(rel)
	}
	hook := s.hookIn(s.HooksDir)
	if s.Framework != "" || s.liesIn(hook, s.Root) && !s.liesIn(hook, s.gitDir) {
		return ""
	}
	return filepath.ToSlash(jar)
}

// hookManager names the tool that manages the hooks, or "". Of several, the installed one counts.
func (s *Survey) hookManager() string {
	installed, _ := os.ReadFile(filepath.Join(s.HooksDir, "pre-commit"))
	hasLefthook := s.lefthookFile() != ""
	switch {
	case hasLefthook && strings.Contains(string(installed), "lefthook"):
		return "lefthook"
	case strings.Contains(s.HooksDir, ".husky"):
		return "husky"
	case s.first(preCommitFile) != "":
		return "pre-commit"
	case hasLefthook:
		return "lefthook"
	case s.first(".husky") != "":
		return "husky"
	}
	return ""
}

func (s *Survey) lefthookFile() string {
	for _, ending := range []string{".yml", ".yaml", ".toml", ".json", ".jsonc"} {
		if file := s.first("lefthook"+ending, ".lefthook"+ending, ".config/lefthook"+ending); file != "" {
			return file
		}
	}
	return ""
}

func (s *Survey) planHook(p *Plan, ref string) {
	command, script := s.hook()
	switch s.Framework {
	case "pre-commit":
		s.planPreCommit(p, command, ref)
	case "lefthook":
		s.planLefthook(p, command)
	case "husky":
		s.planHusky(p, command)
	default:
		s.planGitHook(p, command, script)
	}
}

func (s *Survey) planGitHook(p *Plan, command, script string) {
	hook := s.hookIn(s.HooksDir)
	script, _ = s.withFallback(script)
	switch renewed, isStale := s.edited(hook, s.withFallback); {
	case isStale:
		renewed.Why = "runs this evctl if the PATH has none"
		p.Edits = append(p.Edits, renewed)
	case s.isOutside(hook):
		line := fmt.Sprintf("[ ! -f %s ] || %s", cmp.Or(s.ConfigFile, "evctl.yaml"), command+keepExitCode)
		s.ask(p, Note{Path: hook, Add: line, Why: "no hook is written outside the repository; for one, put this line in that executable shell script"}, runsCheck)
	case exists(s.absolute(hook)):
		s.ask(p, Note{Path: hook, Add: command + keepExitCode, Why: addLine}, runsCheck)
	default:
		p.Files = append(p.Files, File{Path: hook, Text: script, Mode: 0o755, Why: hookPurpose + "; skip once with git commit -n"})
	}
}

// uneditedHook matches the template's hook of any release. The groups are the text before and after the fallback.
const uneditedHook = `\A((?:#.*\n)+if ! command -v evctl .*\n)(?:\t\[ ! -x .*\n)?((?:\techo .*\n)+\texit 1\nfi\nexec evctl check --staged\n)\z`

// withFallback makes the template's hook run Options.Binary if the PATH has no evctl, as in a desktop client.
// The path holds on one machine only, so a hook outside the git folder gets none.
func (s *Survey) withFallback(script string) (_ string, changed bool) {
	parts := regexp.MustCompile(uneditedHook).FindStringSubmatch(script)
	if parts == nil || s.options.Binary == "" || !s.liesIn(s.hookIn(s.HooksDir), s.gitDir) {
		return script, false
	}
	binary := s.options.Binary
	if link, err := exec.LookPath("evctl"); err == nil && realPath(link) == realPath(binary) {
		binary = link // a package manager's link outlasts an upgrade
	}
	fallback := fmt.Sprintf("\t[ ! -x %[1]s ] || exec %[1]s check --staged\n", sources.ShellWord(filepath.ToSlash(binary)))
	return parts[1] + fallback + parts[2], !strings.Contains(script, fallback)
}

// hookIn returns the path of the hook in an absolute folder, from the root if possible.
func (s *Survey) hookIn(folder string) string {
	hook := filepath.Join(folder, "pre-commit")
	if rel, err := filepath.Rel(s.Root, hook); err == nil && filepath.IsLocal(rel) {
		return filepath.ToSlash(rel)
	}
	return hook
}

func (s *Survey) planPreCommit(p *Plan, command, ref string) {
	entry := fmt.Sprintf("- repo: %s\n  rev: %q\n  hooks:\n    - id: evctl", cmp.Or(s.gitURL, pin.Upstream), ref)
	// That entry compiles evctl, which suits only a team that has Go. A rev that does not exist would stop the team's other hooks too.
	compiles := s.first("go.mod", "go.work") != "" && ref != pin.Unknown && s.jar() == ""
	if !compiles {
		entry = fmt.Sprintf(localPreCommitEntry, command)
	}
	manual := Note{preCommitFile, indented(entry, "  "), "add the hook below repos:"}
	s.editOrAsk(p, manual, "("+namesHook+"|"+runsCheck+")", func(text string) (string, bool) {
		return insertYAML(text, entry, "repos")
	})
}

func (s *Survey) planLefthook(p *Plan, command string) {
	const step = uncommented + `\bevctl(\S*\.jar'?)? +check\b`
	entry := "evctl:\n  run: " + command
	manual := Note{Path: s.lefthookFile(), Why: "add the command to the hook pre-commit"}
	switch filepath.Ext(manual.Path) {
	case ".toml":
		manual.Add = fmt.Sprintf("[pre-commit.commands.evctl]\nrun = %q", command)
		s.ask(p, manual, step)
	case ".json", ".jsonc":
		manual.Add = fmt.Sprintf(`"pre-commit": {"commands": {"evctl": {"run": %q}}}`, command)
		s.ask(p, manual, step)
	default:
		manual.Add = "pre-commit:\n  commands:\n" + indented(entry, "    ")
		s.editOrAsk(p, manual, step, func(text string) (string, bool) {
			return insertYAML(text, entry, "pre-commit", "commands")
		})
	}
}

// planHusky writes beside husky's folder _, which husky generates.
func (s *Survey) planHusky(p *Plan, command string) {
	hook := ".husky/pre-commit"
	if project, _, installed := strings.Cut(s.HooksDir, ".husky"); installed {
		hook = s.hookIn(project + ".husky")
	}
	if !exists(s.absolute(hook)) {
		p.Files = append(p.Files, File{hook, command + "\n", 0o755, hookPurpose + ", through husky"})
		return
	}
	s.editOrAsk(p, Note{hook, command + keepExitCode, addLine}, runsCheck, func(text string) (string, bool) {
		preamble := regexp.MustCompile(`^(#!.*sh\b.*\n)?(\s*\. .*husky\.sh.*\n)?`).FindString(text)
		rest := text[len(preamble):]
		isShell := !strings.HasPrefix(rest, "#!")
		return preamble + command + keepExitCode + "\n" + rest, isShell
	})
}

// editOrAsk plans to add the hook to a hook manager's file. If that is not possible, it plans the note.
func (s *Survey) editOrAsk(p *Plan, manual Note, step string, add func(text string) (string, bool)) {
	if s.options.EditHooks && !s.hasStep(manual.Path, step) {
		if edit, ok := s.edited(manual.Path, add); ok {
			edit.Why = hookPurpose + ", wherever " + s.Framework + " is installed"
			p.Edits = append(p.Edits, edit)
			return
		}
	}
	s.ask(p, manual, step)
}
