package jvm

import (
	"cmp"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/appconfig"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/message"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// kafkaName matches the names that Kafka allows, and so no expression and no variable of the build.
var kafkaName = regexp.MustCompile(`^[\w.-]+$`)

// findTopics returns the sends and the listeners whose Kafka topic in production is known.
func findTopics(files fs.FS, p *project.Project, program *flow.Program) (all []codefacts.Interaction) {
	settings := jackson.NewIndex(files, p.Classes).ProductionSettings
	for _, m := range message.Find(p.Classes, program, settings) {
		all = append(all, codefacts.Interaction{Position: m.Calls[0], Kind: codefacts.Publishes, Name: m.KafkaTopic})
	}
	for _, class := range p.Classes {
		if class.Source == nil {
			continue
		}
		annotations := slices.Clone(class.Annotations)
		for _, m := range class.Methods {
			annotations = append(annotations, m.Annotations...)
		}
		for _, a := range annotations {
			if a.Type == "org/springframework/kafka/annotation/KafkaListener" {
				all = append(all, subscriptions(class, a, settings(class.Module))...)
			}
		}
	}
	return slices.DeleteFunc(all, func(i codefacts.Interaction) bool { return !kafkaName.MatchString(i.Name) })
}

// subscriptions returns one interaction for each topic of a @KafkaListener.
func subscriptions(class *project.Class, listener classfile.Annotation, settings map[string]string) (all []codefacts.Interaction) {
	expand := func(text string) string {
		return appconfig.Expand(text, func(name string) string { return settings[jackson.Key(name)] })
	}
	group := listener.Value("groupId")
	if listener.Value("idIsGroup") != "0" {
		group = cmp.Or(group, listener.Value("id"))
	}
	if listener.Value("containerFactory") == "" { // another factory may have its own group
		group = cmp.Or(group, "${spring.kafka.consumer.group-id}")
	}
	for _, topic := range listener.Values["topics"] {
		all = append(all, codefacts.Interaction{
			Position: evctl.Position{File: class.Source.File}, Kind: codefacts.Consumes,
			Name: expand(topic), Group: kafkaName.FindString(expand(group)), Profile: profileOf(class),
		})
	}
	return all
}

// profileOf returns the profiles that a class needs, or "" if it needs none, or prod.
func profileOf(class *project.Class) string {
	for _, a := range class.Annotations {
		profiles := a.Values["value"]
		isProduction := slices.Contains(profiles, "prod") || slices.Contains(profiles, "production")
		if a.Type == "org/springframework/context/annotation/Profile" && !isProduction {
			return strings.Join(profiles, " | ")
		}
	}
	return ""
}
