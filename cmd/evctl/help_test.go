package main

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/output/help"
)

func helpText(c *cobra.Command, width int) string {
	var text strings.Builder
	help.Write(&text, c, width)
	return text.String()
}

// Only what a reader copies may be wider: the usage line, the examples, and indented text.
func TestHelpFitsTheTerminal(t *testing.T) {
	eachCommand(t, func(t *testing.T, c *cobra.Command) {
		for _, width := range []int{70, 80, 100} {
			for line := range strings.SplitSeq(helpText(c, width), "\n") {
				isCopied := strings.HasPrefix(line, "  ") && strings.Contains(c.Example+c.Long+"  "+c.UseLine(), line)
				if utf8.RuneCountInString(line) > width && !isCopied {
					t.Errorf("wider than %d columns: %s", width, line)
				}
			}
		}
	})
}

func TestLongListsOfFlagsAreGrouped(t *testing.T) {
	const longest = 11
	flag := regexp.MustCompile(`(?m)^  (-., |    )--`)
	eachCommand(t, func(t *testing.T, c *cobra.Command) {
		for section := range strings.SplitSeq(helpText(c, 80), "\n\n") {
			if n := len(flag.FindAllString(section, -1)); n > longest {
				t.Errorf("%d flags under one title:\n%s", n, section)
			}
		}
	})
}

func TestHelpStartsWithInitAndCheck(t *testing.T) {
	commands := regexp.MustCompile(`(?m)^  ([a-z-]+)  +[A-Z]`).FindAllStringSubmatch(helpText(silentRoot(), 80), 2)
	if len(commands) != 2 || commands[0][1] != "init" || commands[1][1] != "check" {
		t.Errorf("the first commands are %q", commands)
	}
}

func TestHelpNamesEveryCommandIn45Lines(t *testing.T) {
	root := silentRoot()
	root.InitDefaultHelpFlag()
	text := helpText(root, 80)
	if n := strings.Count(text, "\n"); n > 45 {
		t.Errorf("the help has %d lines:\n%s", n, text)
	}
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() && !regexp.MustCompile(`(?m)[ ,] `+c.Name()+`(  |,|$)`).MatchString(text) {
			t.Errorf("the help does not list %s", c.Name())
		}
	}
}
