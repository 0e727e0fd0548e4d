package help

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagGroupKey annotates a flag with its group's title, and a command with all titles, one on each line.
const flagGroupKey = "flag-group"

// GroupFlags lists flags under a title of their own, after the command's other flags.
// It panics if the command lacks one of the flags.
func GroupFlags(c *cobra.Command, title string, names ...string) {
	for _, name := range names {
		if err := c.Flags().SetAnnotation(name, flagGroupKey, []string{title}); err != nil {
			panic(err)
		}
	}
	annotate(c, flagGroupKey, c.Annotations[flagGroupKey]+title+"\n")
}

func flagGroups(c *cobra.Command) []section {
	sections := []section{{title: "Flags:"}}
	for title := range strings.Lines(c.Annotations[flagGroupKey]) {
		sections = append(sections, section{title: strings.TrimSpace(title)})
	}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		i := slices.IndexFunc(sections, func(s section) bool { return slices.Contains(f.Annotations[flagGroupKey], s.title) })
		group := &sections[max(i, 0)]
		group.rows = append(group.rows, flagRow(f))
	})
	return sections
}

func flagRows(flags *pflag.FlagSet) []row {
	var rows []row
	flags.VisitAll(func(f *pflag.Flag) { rows = append(rows, flagRow(f)) })
	return rows
}

func flagRow(f *pflag.Flag) row {
	short := "    "
	if f.Shorthand != "" {
		short = "-" + f.Shorthand + ", "
	}
	placeholder, text := pflag.UnquoteUsage(f)
	hasDefault := !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue)
	if hasDefault {
		text += " (default: " + f.DefValue + ")"
	}
	return row{strings.TrimRight(short+"--"+f.Name+" "+placeholder, " "), text}
}
