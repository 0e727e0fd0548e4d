package propose

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl/internal/rfc/contracttext"
	"github.com/evctl/evctl/internal/syntax/appconfig"
)

// addChannels adds the topics that the configuration of Quarkus or Spring Cloud Stream names.
func (d *draft) addChannels() {
	var settings []appconfig.Setting
	for _, part := range slices.Backward(d.build.parts) { // the service overrides its libraries
		settings = append(settings, appconfig.Read(d.files, part)...)
	}
	for _, s := range settings {
		if s.Key == "" {
			d.note(s.File, "cannot be read, so topics may be missing")
		}
	}
	for _, c := range appconfig.Channels(settings) {
		if c.Direction != appconfig.Incoming {
			d.Publishes = withEntry(d.Publishes, d.channelEntry(c))
		}
		if c.Direction != appconfig.Outgoing {
			d.Consumes = withEntry(d.Consumes, d.channelEntry(c))
		}
	}
}

// channelEntry returns a channel's entry, which is a comment unless the files settle its topic and direction.
func (d *draft) channelEntry(c appconfig.Channel) contracttext.Entry {
	topic, group := "TOPIC", ""
	if c.Topic != "" {
		topic = fmt.Sprintf("%q", c.Topic)
	}
	if c.Group != "" {
		group = fmt.Sprintf(", group: %q", c.Group)
	}
	doubt := ""
	switch {
	case c.Topic == "":
		doubt = fmt.Sprintf("name the topic of the channel %q", c.Name)
	case c.Direction == "":
		doubt = fmt.Sprintf("if the binding %q has this direction", c.Name)
	case c.Profile != "":
		doubt = fmt.Sprintf("if production runs with the profile %q", c.Profile)
	}
	return contracttext.Entry{Text: "- {topic: " + topic + group + "}", Comment: cmp.Or(doubt, d.relative(c.File)), Open: doubt != ""}
}

// withEntry appends an entry, unless the list says the same already.
func withEntry(list []contracttext.Entry, entry contracttext.Entry) []contracttext.Entry {
	repeats := func(other contracttext.Entry) bool { return other == entry || other.Text == entry.Text && !other.Open }
	if slices.ContainsFunc(list, repeats) {
		return list
	}
	return append(list, entry)
}
