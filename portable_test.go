package evctl_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// gnuOnly maps each form that the tools of macOS lack to an example.
var gnuOnly = map[string]string{
	`\bsed( -\w+)* -[En]*[irzs] `:          `sed -E -i s/a/b/ file`,
	`\bsed [^|]*\\[rswb+?|]`:               `sed "s/$/\r/" file`,
	`\bsed [^|]*['"/$\d][aic](\\+\$?| )\w`: `sed '/^paths:/a text' file`,
	`\bdate( -\w+)* (-u?d|\S*%N)`:          `date -u -d '+1 day'`,
	`\bgrep( -\w+)* -\w*P`:                 `grep -oP '\d'`,
	`\b(stat -c|head -[nc] ?-|xargs -d|du -s?b|install -D|ln -s?r|(cp|mv) -[tT]|find .* -printf)`: `stat -c %s file`,
	`(^|exec |[|;&(])\s*(sed|date|cp|mv|rm|ls|cut|head|mktemp|xargs) --\w`:                        `cp --parents a b`,
	`(^|exec |[|;&(])\s*(timeout|nproc|tac|shuf|flock|setsid|(md5|sha\d+)sum)($|[ )])`:            `cat file | sha256sum`,
	`/proc/|/dev/(full|shm)`: `cat /proc/cpuinfo`,
}

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// shortScripts returns the scripts of the command that `make test` runs.
func shortScripts(t *testing.T) (files []string) {
	_, names, _ := strings.Cut(readText(t, "tests/test.sh"), "\nshort_scripts='")
	names, _, _ = strings.Cut(names, "'")
	short := regexp.MustCompile(`^(` + names + `)\.txtar$`)
	all, _ := filepath.Glob("tests/gate/cli/testdata/*.txtar")
	for _, file := range all {
		if short.MatchString(filepath.Base(file)) {
			files = append(files, file)
		}
	}
	if len(files) == 0 {
		t.Fatal("short_scripts in tests/test.sh names no script")
	}
	return files
}

func TestReadmeCommandsNeedNoGNUTools(t *testing.T) {
	files := append(shortScripts(t), "Makefile", "examples/demo.sh", "tests/test.sh", "tests/smoke.sh")
	for pattern, example := range gnuOnly {
		form := regexp.MustCompile(pattern)
		if !form.MatchString(example) {
			t.Errorf("%s does not match its example", pattern)
		}
		for _, file := range files {
			for i, line := range strings.Split(readText(t, file), "\n") {
				if found := form.FindString(line); found != "" && !strings.HasPrefix(strings.TrimSpace(line), "#") {
					t.Errorf("%s:%d: macOS lacks %q; use a POSIX form", file, i+1, found)
				}
			}
		}
	}
}

func TestCheckoutKeepsLineEndings(t *testing.T) {
	cmd := exec.Command("sh", "-ec", `cat >.gitattributes; echo line >file; git init -q; git add .
		git -c core.autocrlf=true cat-file --filters :file`)
	cmd.Dir, cmd.Env, cmd.Stdin = t.TempDir(), []string{"PATH=" + os.Getenv("PATH")}, strings.NewReader(readText(t, ".gitattributes"))
	if got, err := cmd.Output(); err != nil || string(got) != "line\n" {
		t.Errorf("with the defaults of Git for Windows, a checkout has %q: %v", got, err)
	}
}
