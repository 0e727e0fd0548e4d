package main

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/output/escape"
)

func newExceptionsClose(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "close ID",
		Short: "Close an exception whose finding is fixed, or withdraw a request",
		Long: `Close the exception ID today. A closed exception waives nothing, so closing
needs no approval.`,
		Example: "  evctl exceptions close EX-2026-014",
		Args:    takes(1, 1),
		RunE:    func(_ *cobra.Command, args []string) error { return a.exceptionsClose(args[0]) },
	}
}

func (a *app) exceptionsClose(id string) error {
	conf, err := a.load()
	if err != nil {
		return err
	}
	if err := exceptionStore(conf).Close(id, time.Now()); err != nil {
		return err
	}
	escape.Linef(a.stdout, "closed %s", id)
	return nil
}
