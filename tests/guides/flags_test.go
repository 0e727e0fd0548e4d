package guides

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// commandsExist compares each evctl command line in a code span or an sh block, on any
// page, with the help of its command. The command lines themselves are not run.
func commandsExist(t *testing.T, evctl string) {
	helps := map[string]string{}
	help := func(command string) string {
		if _, asked := helps[command]; !asked {
			out, _ := exec.Command(evctl, strings.Fields("help "+command)...).Output() // empty for an unknown command
			helps[command] = string(out)
		}
		return helps[command]
	}
	span := regexp.MustCompile("`([^`]*)`")
	call := regexp.MustCompile(`(?m)(?:^|[ (])evctl ([a-z][a-z-]*)( [a-z][a-z-]*)?([^|&;#\n]*)`)
	quoted, flag := regexp.MustCompile(`'[^']*'|"[^"]*"`), regexp.MustCompile(` (--?[a-zA-Z][a-z-]*)`)
	for _, p := range pages(t) {
		var code []string
		for _, found := range span.FindAllStringSubmatch(p.prose, -1) {
			code = append(code, strings.ReplaceAll(found[1], "\n", " "))
		}
		for _, b := range p.blocks {
			if b.kind == "sh" {
				code = append(code, regexp.MustCompile(`(?m)(^| )#.*|\\\n`).ReplaceAllString(b.text, ""))
			}
		}
		for _, found := range call.FindAllStringSubmatch(strings.Join(code, "\n"), -1) {
			text := help(found[1])
			if strings.Contains(text, " [command]\n") {
				text = help(found[1] + found[2])
			}
			if text == "" {
				t.Errorf("%s: %s: no such command", p.name, found[0])
				continue
			}
			for _, name := range flag.FindAllStringSubmatch(quoted.ReplaceAllString(found[3], ""), -1) {
				if !regexp.MustCompile(`(?m)^ +(-., )?` + name[1] + `[ ,]`).MatchString(text) {
					t.Errorf("%s: %s: no flag %s", p.name, found[0], name[1])
				}
			}
		}
	}
}
