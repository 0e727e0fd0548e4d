package main

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// variableOf returns the environment variable of a flag of the registry server's commands.
func variableOf(flag string) string {
	return "EVCTL_REGISTRY_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// variableInUse returns the flag's variable, or that of a released spelling if only that one is set.
func variableInUse(f *pflag.Flag) string {
	for _, name := range append([]string{f.Name}, f.Annotations[aliasKey]...) {
		if os.Getenv(variableOf(name)) != "" {
			return variableOf(name)
		}
	}
	return variableOf(f.Name)
}

// withEnvironment lets the commands take each flag that the command line lacks from its variable.
func (a *app) withEnvironment(commands ...*cobra.Command) []*cobra.Command {
	for _, c := range commands {
		c.Flags().VisitAll(func(f *pflag.Flag) { f.Usage += " [$" + variableOf(f.Name) + "]" })
		c.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
			if err := setFromEnvironment(cmd.Flags()); err != nil {
				return err
			}
			return a.start(cmd, args)
		}
	}
	return commands
}

const choiceKey = "choice"

// oneChoice declares flags that make one choice: any of them on the command line overrides the variables of all.
func oneChoice(c *cobra.Command, names ...string) {
	for _, name := range names {
		_ = c.Flags().SetAnnotation(name, choiceKey, names)
	}
}

// setFromEnvironment ignores an empty variable. That of a repeatable flag has one value on each line.
func setFromEnvironment(flags *pflag.FlagSet) error {
	var open []*pflag.Flag
	flags.VisitAll(func(f *pflag.Flag) {
		if !f.Changed && f.Name != "help" && !slices.ContainsFunc(f.Annotations[choiceKey], flags.Changed) {
			open = append(open, f)
		}
	})
	for _, f := range open {
		variable := variableInUse(f)
		values := []string{os.Getenv(variable)}
		if _, repeatable := f.Value.(pflag.SliceValue); repeatable {
			values = strings.Split(values[0], "\n")
		}
		for _, value := range values {
			if value = strings.TrimSpace(value); value == "" { // a value from a file often ends with a line break
				continue
			}
			if err := flags.Set(f.Name, value); err != nil {
				return usage("correct or unset the variable", "$%s: %s", variable, err)
			}
		}
	}
	return nil
}
