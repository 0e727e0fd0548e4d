package main

import (
	"github.com/spf13/cobra"
)

func newCompletion(a *app) *cobra.Command {
	shells := []string{"bash", "zsh", "fish"}
	return &cobra.Command{
		Use:   "completion " + alternatives(shells),
		Short: "Print a shell completion script",
		Long: `Print a shell script that completes commands, flags, rules, subjects and refs.
The script for bash requires version 2 of the bash-completion package.`,
		Example: `  source <(evctl completion bash)
  evctl completion zsh > "${fpath[1]}/_evctl"
  evctl completion fish > ~/.config/fish/completions/evctl.fish`,
		ValidArgs: shells,
		Args:      oneOf(shells),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch root := cmd.Root(); args[0] {
			case "zsh":
				return root.GenZshCompletion(a.data())
			case "fish":
				return root.GenFishCompletion(a.data(), true)
			default:
				return root.GenBashCompletionV2(a.data(), true)
			}
		},
	}
}
