package guides

import (
	"regexp"
	"strings"
	"testing"
)

// A manual holds the help of each command, by the words after "evctl".
type manual map[string]string

func readHelp(t *testing.T, evctl string) manual {
	m := manual{}
	listed := regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) +[A-Z]|^  [A-Z][a-z]+: +(.+)`)               // with a description, or a row of names
	for queue := []string{"", "man", "reference", "exit-codes"}; len(queue) > 0; queue = queue[1:] { // the root, and what it does not list as commands
		command := queue[0]
		m[command] = output(t, root, evctl, strings.Fields("help "+command)...)
		if _, below, isGroup := strings.Cut(m[command], " [command]\n"); isGroup {
			for _, found := range listed.FindAllStringSubmatch(below, -1) {
				for name := range strings.SplitSeq(found[1]+found[2], ", ") {
					queue = append(queue, strings.TrimSpace(command+" "+name))
				}
			}
		}
	}
	return m
}

// split divides the words after "evctl" into a command and its arguments. It reports
// false if a word stands where a command must, and is none.
func (m manual) split(words []string) (command string, args []string, ok bool) {
	for ; len(words) > 0 && strings.Contains(m[command], " [command]\n") && regexp.MustCompile(`^[a-z][a-z-]*$`).MatchString(words[0]); words = words[1:] {
		command = strings.TrimSpace(command + " " + words[0])
	}
	return command, words, m[command] != ""
}

// flagNames returns the flags of a command line, outside quotes.
func flagNames(line string) []string {
	var names []string
	for _, found := range regexp.MustCompile(`'[^']*'|"[^"]*"|(?:^| )(--?[a-zA-Z][a-z-]*)`).FindAllStringSubmatch(line, -1) {
		if found[1] != "" {
			names = append(names, found[1])
		}
	}
	return names
}

// commandsExist compares each evctl command line in a code span or an sh block, on any
// page, with the help of its command. In a guide, a span that starts with a long flag must
// fit the help of some command.
func commandsExist(t *testing.T, help manual) {
	call := regexp.MustCompile(`(?m)(?:^|[ (])evctl ([a-z][^|&;#)\n]*)`)
	for _, p := range pages(t) {
		code := p.spans()
		for _, b := range p.blocks {
			if b.kind == "sh" {
				code = append(code, regexp.MustCompile(`(?m)(^| )#.*|\\\n`).ReplaceAllString(b.text, ""))
			}
		}
		for _, found := range call.FindAllStringSubmatch(strings.Join(code, "\n"), -1) {
			command, _, ok := help.split(strings.Fields(found[1]))
			if !ok {
				t.Errorf("%s: %s: no such command", p.name, found[0])
			} else if flag := help.unknownFlag(command, found[1]); flag != "" {
				t.Errorf("%s: %s: no flag %s", p.name, found[0], flag)
			}
		}
	}
	for _, p := range guides(t) {
		for _, span := range p.spans() {
			if strings.HasPrefix(span, "--") && !help.anyTakes(span) {
				t.Errorf("%s: %s: no command has such flags", p.name, span)
			}
		}
	}
}

// unknownFlag returns the first flag of a line that a command lacks, or "".
func (m manual) unknownFlag(command, line string) string {
	for _, name := range flagNames(line) {
		if !regexp.MustCompile(`(?m)^ +(-., )?` + name + `[ ,]`).MatchString(m[command]) {
			return name
		}
	}
	return ""
}

func (m manual) anyTakes(flags string) bool {
	for command := range m {
		if m.unknownFlag(command, flags) == "" {
			return true
		}
	}
	return false
}
