package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/output"
)

// formatFlagOf adds --format to a command, with help and completion for names.
func formatFlagOf(c *cobra.Command, values *[]string, names []string) {
	c.Flags().StringArrayVarP(values, "format", "f", nil,
		"write `FORMAT[=FILE]`, to standard output without a file; may be repeated: "+strings.Join(names, ", "))
	complete(c, "format", fixed(names...))
}

// formatFlag adds --format to a command whose result is a report of findings.
func formatFlag(c *cobra.Command, values *[]string) {
	formatFlagOf(c, values, formats.Findings().Names())
}

// summaryFlag adds --summary to evctl validate.
func summaryFlag(c *cobra.Command, values *[]string) {
	c.Flags().StringArrayVar(values, "summary", nil, "write counts by type, version and rule to `[FORMAT=]FILE`; may be repeated: "+
		strings.Join(formats.Summary().Names(), ", ")+" (default: the file's extension, or text)")
}

// parseOutputs reads the values of a flag that formatFlag added.
func parseOutputs(values []string) ([]output.Target, error) { return formats.ParseFindings(values) }

// print writes a report of findings to the targets that parseOutputs returned.
func (a *app) print(r *report.Report, targets []output.Target, style report.Style) error {
	if err := a.stopped(); err != nil { // the report may be incomplete
		return err
	}
	return formats.Findings().Write(a.stdout, a.dir, targets, r, style)
}
