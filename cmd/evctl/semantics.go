package main

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/output/help"
	"github.com/evctl/evctl/internal/text/suggest"
)

// semantics are the flags that decide over the configuration's semantics.
type semantics struct {
	mode, policy, formats, draft, level, message string
}

var (
	modes    = []string{"NONE", "BACKWARD", "BACKWARD_ALL", "FORWARD", "FORWARD_ALL", "FULL", "FULL_ALL"}
	policies = []string{"lenient", "strict"}
	asserts  = []string{"annotate", "assert"}
	levels   = []string{"wire", "wire_json", "source"}
	drafts   = []string{"4", "6", "7", "2019-09", "2020-12"}
)

func (s *semantics) flags(c *cobra.Command) {
	flags := c.Flags()
	flags.StringVar(&s.mode, "compatibility", "", "compatibility `MODE`: NONE, BACKWARD[_ALL], FORWARD[_ALL] or FULL[_ALL] (default: as configured, or FULL_ALL)")
	flags.StringVar(&s.policy, "policy", "", "`POLICY` for undeclared fields: lenient or strict (default: as configured, or lenient)")
	flags.BoolFunc("assert-formats", "enforce JSON Schema's format keyword; =false ignores it (default: as configured, or ignore)", s.setAssertFormats)
	flags.StringVar(&s.formats, "formats", "", "the released form of --assert-formats: annotate or assert")
	flags.StringVar(&s.draft, "draft", "", "`DRAFT` to assume for a JSON Schema without $schema: "+strings.Join(drafts, ", "))
	flags.StringVar(&s.level, "level", "", "Protobuf compatibility `LEVEL`: wire, wire_json or source")
	flags.StringVar(&s.message, "message", "", "full `NAME` of the Protobuf message to compare (default: the first)")
	complete(c, "compatibility", fixed(modes...))
	complete(c, "policy", fixed(policies...))
	complete(c, "draft", fixed(drafts...))
	complete(c, "level", fixed(levels...))
	aliasFlag(c, "compatibility", "mode")
	hideFlags(c, "formats")
	help.GroupFlags(c, "What counts as compatible:", "compatibility", "policy", "assert-formats", "draft", "level", "message")
}

func (s *semantics) setAssertFormats(value string) error {
	assert, err := strconv.ParseBool(value)
	s.formats = "annotate"
	if assert {
		s.formats = "assert"
	}
	return err
}

// overrides validates the flags.
func (s *semantics) overrides() (decide.Overrides, error) {
	o := decide.Overrides{Policy: evctl.Policy(s.policy), Formats: s.formats, Draft: s.draft, Level: evctl.Level(s.level), Message: s.message}
	if s.mode != "" {
		mode, err := evctl.ParseMode(s.mode)
		if err != nil {
			return o, usage("--compatibility FULL_ALL is the default", "--compatibility: %s", err)
		}
		o.Mode = &mode
	}
	return o, cmp.Or(among("policy", s.policy, policies), among("formats", s.formats, asserts), among("level", s.level, levels), among("draft", s.draft, drafts))
}

// among refuses a flag's value that is none of those known.
func among(flag, value string, known []string) error {
	for _, k := range known {
		if value == "" || value == k {
			return nil
		}
	}
	return usage("want "+strings.Join(known, ", "), "invalid value %q for --%s%s", value, flag, suggest.Hint(value, known))
}
