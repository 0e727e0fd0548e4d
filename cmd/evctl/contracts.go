package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/rfc"
)

func newContracts(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "contracts",
		Short:   "Work with service contracts (contract.yaml)",
		Example: "  evctl contracts verify\n  evctl schema contract   # print the JSON Schema of contract.yaml",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	var formats []string
	verify := &cobra.Command{
		Use:     "verify",
		Short:   "Check contracts for unknown keys, missing or invalid files, and unknown operations",
		Example: "  evctl contracts verify\n  evctl contracts verify -f sarif=contracts.sarif",
		Args:    takes(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.verifyContracts(cmd.Context(), formats) },
	}
	formatFlag(verify, &formats)
	c.AddCommand(verify)
	return c
}

func (a *app) verifyContracts(ctx context.Context, formats []string) error {
	outputs, err := parseOutputs(formats)
	if err != nil {
		return err
	}
	conf, err := a.load()
	if err != nil {
		return err
	}
	seen, found, err := ci.VerifyContracts(ctx, conf)
	if err != nil {
		return err
	}
	if seen == 0 {
		return noContracts(conf)
	}
	if len(found) == 0 && len(formats) == 0 && !a.quiet {
		fine := "1 contract is valid"
		if seen > 1 {
			fine = fmt.Sprintf("%d contracts are valid", seen)
		}
		fmt.Fprintln(a.stdout, fine)
		return nil
	}
	r := rfc.ContractsReport(tool(), seen, found)
	style := a.style()
	style.Rules = ci.Rules()
	a.locate(&style, conf, false)
	if err := a.print(&r, outputs, style); err != nil {
		return err
	}
	if ci.ExitCode(r, nil, conf.FailOn) != ci.ExitClean {
		return errFindings
	}
	return nil
}

func noContracts(conf *config.Config) error {
	return usage("a service's contract is a file named contract.yaml; evctl schema contract describes it",
		"no contract found in the configured locations: %s", strings.Join(conf.Contracts, ", "))
}
