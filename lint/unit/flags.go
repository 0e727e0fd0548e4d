package unit

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/rules"
)

// A selection holds the values of the rules' flags, by rule ID. As with go vet's own
// checks, turning one rule on turns off all rules that the command line does not name.
type selection map[string]bool

// has reports whether a rule is selected.
func (s selection) has(rule string) bool {
	if on, named := s[rule]; named {
		return on
	}
	return !s.turnsAnyOn()
}

func (s selection) turnsAnyOn() bool {
	for _, on := range s {
		if on {
			return true
		}
	}
	return false
}

// flagOf names the flag of a rule.
func flagOf(rule string) string { return strings.TrimPrefix(rule, "lint/") }

// define declares a flag for each rule.
func (s selection) define(flags *flag.FlagSet) {
	for _, rule := range rules.All() {
		flags.BoolFunc(flagOf(rule.ID), "", func(text string) error {
			on, err := strconv.ParseBool(text)
			s[rule.ID] = on
			return err
		})
	}
}

// printFlags tells the go command which flags there are.
func printFlags(w io.Writer) error {
	type description struct {
		Name  string
		Bool  bool
		Usage string
	}
	all := []description{{"json", true, "print findings as JSON"}}
	for _, rule := range rules.All() {
		all = append(all, description{flagOf(rule.ID), true, "report " + rule.ID + ": " + rule.Summary()})
	}
	text, err := json.Marshal(all)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s\n", text)
	return err
}
