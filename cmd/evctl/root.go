package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/output/help"
	"github.com/evctl/evctl/internal/text/suggest"
)

func newRoot(a *app) *cobra.Command {
	root := &cobra.Command{
		Use:   "evctl",
		Short: "Check event contracts: schemas, events and the code that publishes them",
		Example: `  evctl init                            # set up a repository
  evctl check                           # check the changes of this branch
  evctl explain compat/probable-rename  # explain a rule and its fix`,
		Args:              noSuchCommand,
		RunE:              a.versionOrHelp,
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		PersistentPreRunE: a.start,
	}
	flags := root.PersistentFlags()
	flags.StringVarP(&a.dir, "dir", "C", "", "run as if started in `DIR`")
	flags.StringVarP(&a.config, "config", "c", "", "configuration `FILE` (default: the nearest evctl.yaml)")
	flags.DurationVar(&a.timeout, "timeout", 5*time.Minute, "exit with 3 after this `DURATION`; 0 means no limit, which is the default for servers and streams")
	flags.StringVar(&a.color, "color", "auto", "`WHEN` to color: auto, always or never")
	flags.BoolVarP(&a.quiet, "quiet", "q", false, "print only findings")
	flags.BoolVarP(&a.verbose, "verbose", "v", false, "also print details, waived findings and notes")
	root.Flags().Bool("version", false, "print the version")
	root.SetFlagErrorFunc(flagError)
	root.SetIn(a.stdin)
	root.SetOut(a.data())
	root.SetErr(a.stderr)
	a.addCommands(root)
	return root
}

func (a *app) versionOrHelp(cmd *cobra.Command, _ []string) error {
	if version, _ := cmd.Flags().GetBool("version"); !version {
		return cmd.Help()
	}
	_, err := fmt.Fprintln(a.stdout, tool())
	return err
}

func (a *app) addCommands(root *cobra.Command) {
	helpCommand := newHelp()
	help.GroupCommands(root, "Daily commands:", newInit(a), newCheck(a), newExplain(a), newAccept(a), newLint(a), newBundle(a), newExceptions(a), newReport(a))
	help.NameCommands(root, "Schemas:", newCompat(a), newDiff(a), newConsumers(a), newRegistry(a))
	help.NameCommands(root, "Events:", newValidate(a), newServe(a))
	help.NameCommands(root, "Platform:", newFleet(a), newRFC(a), newContracts(a), newProbe(a))
	help.NameCommands(root, "Operations:", newDeadLetters(a), newOperations(a), newOutbox(a), newArchive(a), newReplay(a))
	help.NameCommands(root, "Other:", newConfig(a), newSchema(a), newPavedroad(a), newCompletion(a), newVersion(a), helpCommand)
	root.AddCommand(newBreaking(a), newMan(), newReference(a), newExitCodes(a))
	root.SetHelpCommand(helpCommand)
	root.SetHelpFunc(func(c *cobra.Command, _ []string) { help.Write(a.stdout, c, a.helpWidth()) })
}

// start checks the global flags; from here on errors are the command's.
func (a *app) start(cmd *cobra.Command, _ []string) error {
	colors := []string{"auto", "always", "never"}
	if !slices.Contains(colors, a.color) {
		return usage("want auto, always or never", "invalid value %q for --color%s", a.color, suggest.Hint(a.color, colors))
	}
	if a.timeout < 0 {
		return usage("use 0 for no limit", "--timeout must not be negative, got %s", a.timeout)
	}
	a.started, a.offline = true, cmd.Flags().Lookup("offline") != nil
	if a.timeout > 0 && (cmd.Flags().Changed("timeout") || !streams(cmd)) {
		cmd.SetContext(a.withTimeout(cmd.Context()))
	}
	a.ctx = cmd.Context()
	return nil
}

// streams reports whether a command reads for as long as there is something to
// read: it ends on a --timeout that somebody asks for, and not on the default.
func streams(cmd *cobra.Command) bool {
	return slices.Contains([]string{"validate", "archive", "serve", "import", "republish", "recover", "replay", "run"}, cmd.Name()) || cmd.Flags().Changed("batch")
}

// noSuchCommand refuses an argument that names no command of a group.
func noSuchCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var names []string
	for _, c := range cmd.Commands() {
		names = append(append(names, c.Name()), c.Aliases...)
	}
	return usage("run "+cmd.CommandPath()+" --help", "unknown command %q%s", args[0], suggest.Hint(args[0], names))
}

// flagError adds the flag that was probably meant.
func flagError(cmd *cobra.Command, err error) error {
	message := err.Error()
	if name, ok := strings.CutPrefix(message, "unknown flag: "); ok {
		known := regexp.MustCompile(`--[a-z][a-z-]*`).FindAllString(cmd.Flags().FlagUsages(), -1)
		message += suggest.Hint(name, known)
	}
	return usage("run "+cmd.CommandPath()+" --help", "%s", message)
}
