package jvm

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// IsSink reports whether a sink names a JVM method, as com.example.bus.Bus.emit does, and no Go function.
func IsSink(s catalog.Sink) bool {
	return regexp.MustCompile(`^([a-z_]\w*\.)+([A-Z][\w$]*\.)+\w+$`).MatchString(s.Match)
}

// CheckSink returns an error if a sink of a JVM method has an effect that only Go code can have.
func CheckSink(s catalog.Sink) error {
	if IsSink(s) && sinkEffect(s) == "" {
		return fmt.Errorf("effect %q is not known for Java and Kotlin: want one of publish, write, read, query, outbox, run-tx or run", s.Effect)
	}
	return nil
}

// sinkEffect translates the effect of a sink to the JVM's catalogue, or returns "".
func sinkEffect(s catalog.Sink) frameworks.Effect {
	return map[catalog.Effect]frameworks.Effect{
		"": frameworks.Publish, catalog.Publish: frameworks.Publish, catalog.Write: frameworks.Save, catalog.Read: frameworks.Read,
		catalog.Query: frameworks.Execute, catalog.Outbox: frameworks.Outbox, catalog.RunTx: frameworks.RunTx, catalog.Run: frameworks.None,
	}[catalog.Effect(s.Effect)]
}

// sinkMethod returns the class of a sink in the JVM's form, and the name of its method:
// com.example.Bus.Inner.emit gives com/example/Bus$Inner and emit.
func sinkMethod(s catalog.Sink) (class, method string) {
	dot := strings.LastIndexByte(s.Match, '.')
	outer := regexp.MustCompile(`\.[A-Z]`).FindStringIndex(s.Match)[0] + 1
	pkg := strings.ReplaceAll(s.Match[:outer], ".", "/")
	nested := strings.ReplaceAll(s.Match[outer:dot], ".", "$")
	return pkg + nested, s.Match[dot+1:]
}

// declareSinks adds the configured JVM methods (lint.sinks) to the catalogue.
func declareSinks(known *frameworks.Catalog, sinks []catalog.Sink) error {
	for _, s := range sinks {
		if err := CheckSink(s); err != nil {
			return err
		}
		if IsSink(s) {
			class, method := sinkMethod(s)
			known.Declare(class, method, sinkEffect(s))
		}
	}
	return nil
}

// unusedSinks returns the indexes of the JVM sinks that no code calls.
func unusedSinks(sinks []catalog.Sink, called map[string]bool) (indexes []int) {
	for i, s := range sinks {
		if !IsSink(s) {
			continue
		}
		if class, method := sinkMethod(s); !called[class+"."+method] {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
