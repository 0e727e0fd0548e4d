package help

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// GroupCommands adds commands that the parent's help lists under one title, in the given order.
func GroupCommands(parent *cobra.Command, title string, commands ...*cobra.Command) {
	var names []string
	for _, c := range commands {
		c.GroupID = title
		names = append(names, c.Name())
	}
	parent.AddGroup(&cobra.Group{ID: title, Title: title})
	parent.AddCommand(commands...)
	annotate(parent, title, strings.Join(names, " "))
}

// namesOnlyKey, followed by a group's title, annotates the parent of that group.
const namesOnlyKey = "names-only:"

// NameCommands is like [GroupCommands], but the help lists only the names, in one row.
func NameCommands(parent *cobra.Command, title string, commands ...*cobra.Command) {
	GroupCommands(parent, title, commands...)
	annotate(parent, namesOnlyKey+title, "true")
}

func annotate(c *cobra.Command, key, value string) {
	if c.Annotations == nil {
		c.Annotations = map[string]string{}
	}
	c.Annotations[key] = value
}

// commandGroups lists the commands below c. Those outside a group come last, by name.
func commandGroups(c *cobra.Command) []section {
	var sections []section
	more := section{title: "More commands:"}
	for _, group := range c.Groups() {
		order := strings.Fields(c.Annotations[group.ID])
		if c.Annotations[namesOnlyKey+group.ID] != "" {
			more.rows = append(more.rows, row{group.Title, strings.Join(order, ", ")})
			continue
		}
		rows := commandRows(c, group.ID)
		slices.SortStableFunc(rows, func(a, b row) int { return slices.Index(order, a.name) - slices.Index(order, b.name) })
		sections = append(sections, section{group.Title, rows})
	}
	return append(sections, more, section{"Commands:", commandRows(c, "")})
}

func commandRows(c *cobra.Command, group string) []row {
	var rows []row
	for _, below := range c.Commands() {
		if below.IsAvailableCommand() && below.GroupID == group {
			rows = append(rows, row{below.Name(), below.Short})
		}
	}
	return rows
}

func topics(c *cobra.Command) section {
	s := section{title: "Help topics:"}
	for _, below := range c.Commands() {
		if below.IsAdditionalHelpTopicCommand() {
			s.rows = append(s.rows, row{c.CommandPath() + " help " + below.Name(), below.Short})
		}
	}
	return s
}
