package jvm

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
)

const declareCall = "name the jar that holds the method in lint.jvm.jars, or declare what it does in lint.sinks" + judge.OrException

// UndecidedRemedy implements [judge.Language].
func (*jvmJudge) UndecidedRemedy(link.Answer) string { return declareCall }

// OutboxRemedy implements [judge.Language].
func (j *jvmJudge) OutboxRemedy(publish *link.Site) string {
	return frameworkOf(j.routine(publish.In)).outboxRemedy()
}

// A framework decides the terms of a remedy.
type framework int

const (
	plain framework = iota
	spring
	quarkus
	micronaut
)

// frameworkOf returns the framework whose annotations the class of a routine has.
func frameworkOf(r *flow.Routine) framework {
	annotations := slices.Clone(r.Class.Annotations)
	for _, m := range r.Class.Methods {
		annotations = append(annotations, m.Annotations...)
	}
	uses := func(part string) bool {
		return slices.ContainsFunc(annotations, func(a classfile.Annotation) bool { return strings.Contains(a.Type, part) })
	}
	switch {
	case uses("org/springframework/"):
		return spring
	case uses("io/quarkus/") || uses("/enterprise/"):
		return quarkus
	case uses("io/micronaut/") || uses("/inject/Singleton"):
		return micronaut
	}
	return plain
}

// outboxRemedy returns the remedy for a publish beside a write.
func (f framework) outboxRemedy() string {
	return map[framework]string{
		plain:     "insert the event into an outbox table in the transaction of the write, and let a relay publish it",
		spring:    "in the @Transactional method, save the event to an outbox table that a relay publishes, or raise an @Externalized event with Spring Modulith's registry",
		quarkus:   "in the @Transactional method, fire an ExportedEvent of Debezium's outbox extension, or persist the event to an outbox table that a relay publishes",
		micronaut: "in the @Transactional method, save the event with an outbox repository, and call the client from a @Scheduled relay",
	}[f]
}

// listenerRemedy returns the remedy for a publish in a listener that runs after the commit.
func (f framework) listenerRemedy() string {
	if f != spring {
		return f.outboxRemedy()
	}
	return "add Spring Modulith's registry (spring-modulith-starter-jdbc) and wait for the send, or save the event to an outbox table in a BEFORE_COMMIT listener"
}
