package appconfig

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// A Direction says which way the messages of a channel go. It is empty if only the code tells.
type Direction string

// The directions, as MicroProfile names them.
const (
	Incoming Direction = "incoming"
	Outgoing Direction = "outgoing"
)

// A Channel is one topic of a MicroProfile channel, or of a binding of Spring Cloud Stream.
type Channel struct {
	Name      string
	Direction Direction
	Topic     string // empty if the files do not name one
	Group     string // of an incoming channel; may be empty
	File      string // that first mentions the channel
	Profile   string // empty for production
}

// Channels returns the channels of production: those of the default profile, with the overrides of prod.
// The topics that only other profiles have follow, except those of tests and development.
// Of two settings with one key, the later counts.
func Channels(settings []Setting) []Channel {
	all := activate(settings, "prod", "production").channels()
	done := []string{"", "prod", "production", "test", "dev", "local"}
	for _, s := range settings {
		if slices.Contains(done, s.Profile) {
			continue
		}
		done = append(done, s.Profile)
		for _, c := range activate(settings, "prod", "production", s.Profile).channels() {
			isKnown := func(known Channel) bool { return known.Direction == c.Direction && known.Topic == c.Topic }
			if !slices.ContainsFunc(all, isKnown) {
				c.Profile = s.Profile
				all = append(all, c)
			}
		}
	}
	return all
}

// A view is the configuration while some profiles are active.
type view struct {
	settings []Setting
	values   map[string]string // by relaxed key
}

func activate(settings []Setting, profiles ...string) view {
	v := view{values: map[string]string{}}
	for _, profile := range slices.Concat([]string{""}, profiles) {
		for _, s := range settings {
			if s.Profile == profile {
				v.settings = append(v.settings, s)
				v.values[relaxed(s.Key)] = s.Value
			}
		}
	}
	return v
}

// relaxed returns one spelling for topicName, topic-name and topic_name in the last part of a key.
func relaxed(key string) string {
	last := strings.LastIndexByte(key, '.') + 1
	return key[:last] + strings.ToLower(strings.NewReplacer("-", "", "_", "").Replace(key[last:]))
}

func (v view) raw(key string) string { return v.values[relaxed(key)] }

// first returns the expanded value of the first key that is set, or else the fallback.
func (v view) first(fallback string, keys ...string) string {
	for _, key := range keys {
		if value := v.raw(key); value != "" {
			return Expand(value, v.raw)
		}
	}
	return fallback
}

func (v view) channels() (all []Channel) {
	microProfile := regexp.MustCompile(`^mp\.messaging\.(incoming|outgoing)\.("[^"]+"|[^.]+)\.`)
	cloudStream := regexp.MustCompile(`^spring\.cloud\.stream\.bindings\.([^.]+)\.`)
	seen := map[string]bool{}
	for _, s := range v.settings {
		if match := microProfile.FindStringSubmatch(s.Key); match != nil && !seen[match[0]] {
			seen[match[0]] = true
			c := Channel{Name: strings.Trim(match[2], `"`), Direction: Direction(match[1]), File: s.File}
			all = append(all, v.microProfile(c, match[0])...)
		}
		if match := cloudStream.FindStringSubmatch(s.Key); match != nil && !seen[match[0]] {
			seen[match[0]] = true
			all = append(all, v.cloudStream(Channel{Name: match[1], File: s.File}, match[0])...)
		}
	}
	return all
}

// microProfile completes a channel from the keys below its prefix. Only Kafka's connector names topics.
func (v view) microProfile(c Channel, prefix string) []Channel {
	connector := v.first("smallrye-kafka", prefix+"connector")
	if connector == "smallrye-in-memory" || v.first("", prefix+"enabled") == "false" {
		return nil
	}
	if !strings.Contains(connector, "kafka") || v.first("", prefix+"pattern") == "true" {
		return []Channel{c}
	}
	group := v.first("", prefix+"group.id", "mp.messaging.connector."+connector+".group.id", "kafka.group.id", "quarkus.application.name")
	return c.each(v.first(c.Name, prefix+"topics", prefix+"topic"), group)
}

// cloudStream completes a binding from the keys below its prefix.
func (v view) cloudStream(c Channel, prefix string) []Channel {
	c.Direction = v.direction(c.Name, prefix)
	group := v.first("", prefix+"group", "spring.cloud.stream.default.group")
	return c.each(v.first(c.Name, prefix+"destination"), group)
}

// direction tells a binding's direction by its name, by the function that it stands for, or by its keys.
func (v view) direction(binding, prefix string) Direction {
	hasKey := func(start string) bool {
		return slices.ContainsFunc(v.settings, func(s Setting) bool { return strings.HasPrefix(s.Key, prefix+start) })
	}
	function := ""
	for _, s := range v.settings {
		if name, isAlias := strings.CutPrefix(s.Key, "spring.cloud.stream.function.bindings."); isAlias && s.Value == binding {
			function = name
		}
	}
	switch name := cmp.Or(function, binding); {
	case regexp.MustCompile(`-in-\d+$|^input$`).MatchString(name):
		return Incoming
	case regexp.MustCompile(`-out-\d+$|^output$`).MatchString(name), hasKey("producer."):
		return Outgoing
	case hasKey("group"), hasKey("consumer."):
		return Incoming
	}
	return ""
}

// each returns the channel once for each topic of a list with commas.
func (c Channel) each(topics, group string) (all []Channel) {
	if c.Direction == Incoming {
		c.Group = legal(group)
	}
	for topic := range strings.SplitSeq(topics, ",") {
		c.Topic = legal(strings.TrimSpace(topic))
		all = append(all, c)
	}
	return all
}

// legal returns a name that Kafka allows, and "" for a pattern, an expression or a variable of the build.
func legal(name string) string {
	return regexp.MustCompile(`^[\w.-]+$`).FindString(name)
}
