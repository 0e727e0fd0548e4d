package main

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/app/probe"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/help"
	engine "github.com/evctl/evctl/internal/rfc/probe"
)

type probeFlags struct {
	probe.Request
	operation probe.Operation
	formats   []string
}

func newProbe(a *app) *cobra.Command {
	var f probeFlags
	c := &cobra.Command{
		Use:   "probe URL",
		Short: "Test the idempotency of a running service",
		Long: `Send repeated, changed and concurrent requests to a running service, and check that
each operation has one effect. The requests are real: use a test environment.

With --body or --method, URL is the address of one operation, on loopback. Otherwise
URL is the base of all mutating operations of contract.yaml, whose probe block lists
the other hosts that may be tested and names the evidence file for evctl rfc.

With the URL kafka://HOST:PORT, the contract's consumers get a window of events twice.
The EVCTL_KAFKA_ variables of evctl validate apply.

Bearer tokens of two tenants come from ` + probe.TokenEnv + ` and
` + probe.OtherTokenEnv + `, the database, which is only read, from ` + probe.DatabaseEnv + `.

The exit code is 1 if a test failed, and 3 if the run ended early, or if the repeat
or the race of an operation is inconclusive.`,
		Example: `  evctl probe http://localhost:8080/orders --body order.json --id /order_id
  evctl probe http://localhost:8080 --dry-run   # with a contract; sends nothing
  evctl probe http://localhost:8080 --stub 127.0.0.1:9090 --restart ./restart.sh
  evctl probe kafka://localhost:9092 --restart ./restart.sh   # the consumers of the contract`,
		Args: takes(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.URL, f.Dir = args[0], a.dir
			if err := f.chooseMode(cmd.Flags().Changed); err != nil {
				return err
			}
			if f.PlanOnly {
				return a.probePlan(cmd.Context(), f)
			}
			return a.probe(cmd.Context(), f)
		},
	}
	flags, o := c.Flags(), &f.operation
	flags.StringVar(&f.Contract, "contract", "", "probe the operations of this `FILE` (default: contract.yaml)")
	flags.StringVar(&f.Evidence, "evidence", "", "write the evidence to `FILE` (default: probe.evidence)")
	flags.StringVar(&o.Body, "body", "", "the template `FILE` of the body")
	flags.StringVar(&o.Method, "method", "POST", "the HTTP `METHOD`")
	flags.StringArrayVarP(&o.Headers, "header", "H", nil, "also send this `HEADER`, such as 'X-API-Key: {{secret KEY}}'; may be repeated")
	flags.StringVar(&o.ID, "id", "", "the JSON `POINTER` to the new resource's id in the response")
	flags.StringVar(&o.CountGet, "count-get", "", "count effects with a GET of `URL[#POINTER]` that gives a number or an array")
	flags.StringVar(&o.CountSQL, "count-sql", "", "count effects with this read-only PostgreSQL `QUERY`")
	flags.StringVar(&o.Mutate, "mutate", "", "the JSON `POINTER` to a value that stays valid when changed, to be changed first")
	flags.StringArrayVar(&o.Volatile, "volatile", nil, "a `VALUE` that may differ between retries, such as /sent_at or ?trace; may be repeated")
	flags.StringVar(&o.BusinessError, "business-error", "", "the template `FILE` of a body that is always refused")
	flags.StringArrayVar(&o.StallHeaders, "stall-header", nil, "a `HEADER` that makes the handler slow")
	flags.DurationVar(&o.TTL, "ttl", engine.DefaultTTL, "how long the service keeps keys")
	flags.DurationVar(&f.Lease, "lease", 0, "how long a crashed request holds its key (default: as in the contract, or 30s)")
	flags.StringVar(&f.Stub, "stub", "", "stand in for the service's vendor at this `ADDRESS`, such as 127.0.0.1:9090")
	flags.StringVar(&f.Restart, "restart", "", "the shell `COMMAND` that kills the service and starts it again")
	flags.StringSliceVar(&f.Only, "only", nil, "run only the baseline and these `TESTS`, such as P-01,P-06")
	flags.IntVar(&f.Rounds, "rounds", engine.DefaultRounds, "race two copies of a request `N` times")
	flags.DurationVar(&f.KeyAge, "key-age", engine.DefaultKeyAge, "repeat a request after this `DURATION`, at most half the TTL, to test retention")
	flags.IntVar(&f.OtherKeys, "other-keys", engine.DefaultOtherKeys, "repeat a request after up to `N` operations with other keys")
	flags.IntVar(&f.MaxEffects, "max-effects", 0, "stop before the requests can have more than `N` effects (default: probe.maxEffects, or enough for all tests)")
	flags.BoolVar(&f.PlanOnly, "dry-run", false, "print the requests and the budget, as text or json, and send nothing")
	flags.BoolVar(&f.Strict, "strict", false, "treat inconclusive tests as errors")
	formatFlagOf(c, &f.formats, formats.Probe().Names())
	aliasFlag(c, "dry-run", "plan")
	help.GroupFlags(c, "The operations of a contract:", contractFlags()...)
	help.GroupFlags(c, "One operation:", append(singleOperationFlags(), "body", "method")...)
	help.GroupFlags(c, "Tests:", "only", "stub", "restart", "lease", "rounds", "key-age", "other-keys", "max-effects")
	complete(c, "only", fixed(probe.TestIDs()...))
	c.AddCommand(newProbeClient(a))
	return c
}

func contractFlags() []string { return []string{"contract", "evidence"} }

func singleOperationFlags() []string {
	return []string{"header", "id", "count-get", "count-sql", "mutate", "volatile", "business-error", "stall-header", "ttl"}
}

// chooseMode refuses flags of the mode that is not in use.
func (f *probeFlags) chooseMode(changed func(flag string) bool) error {
	foreign := singleOperationFlags()
	message := "--%s describes one operation, and needs --body or --method"
	if changed("body") || changed("method") {
		f.Single = &f.operation
		foreign, message = contractFlags(), "--%s is for a contract, and cannot be combined with --body or --method"
	}
	if i := slices.IndexFunc(foreign, changed); i >= 0 {
		return usage("run evctl probe --help", message, foreign[i])
	}
	return nil
}

func (a *app) probePlan(ctx context.Context, f probeFlags) error {
	targets, err := formats.ProbePlan().Parse(f.formats)
	if err != nil {
		return err
	}
	job, err := probe.Prepare(ctx, f.Request)
	if err != nil {
		return &usageError{err: err}
	}
	return formats.ProbePlan().Write(a.stdout, a.dir, targets, job.Plan, a.style())
}

func (a *app) probe(ctx context.Context, f probeFlags) error {
	targets, err := formats.Probe().Parse(f.formats)
	if err != nil {
		return err
	}
	job, err := probe.Prepare(ctx, f.Request)
	if err != nil {
		return &usageError{err: err}
	}
	fmt.Fprintf(a.stderr, "budget: at most %d effects, even on a broken service\n", job.Plan.Budget)
	var step atomic.Value
	step.Store("probing")
	done := a.showing(func(time.Duration) string { return step.Load().(string) })
	result, err := job.Run(ctx, tool(), func(operation, test string, n, total int) {
		step.Store(fmt.Sprintf("probing %s: %s, test %d of %d", operation, test, n+1, total))
	})
	done()
	if err != nil {
		return err
	}
	style := a.style()
	style.Rules = ci.Rules()
	if err := formats.Probe().Write(a.stdout, a.dir, targets, result, style); err != nil {
		return err
	}
	if err := a.stopped(); err != nil { // the tests that did not run are in the report; earlier evidence stays
		return err
	}
	if job.Warning != "" {
		escape.Linef(a.stderr, "evctl: warning: %s", job.Warning)
	}
	if err := job.WriteEvidence(ctx, result.Report); err != nil {
		return err
	}
	if result.Findings.Summary.Error > 0 {
		return errFindings
	}
	return job.Unsettled(result.Report)
}
