// Package debezium reads the configuration of Debezium's PostgreSQL connector, as JSON for
// Kafka Connect or as a Strimzi KafkaConnector. Call [Parse], then ask a [Query].
package debezium

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/textenc"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

const postgresClass = "io.debezium.connector.postgresql.PostgresConnector"

// A Connector is one configuration.
type Connector struct {
	Position evctl.Position
	// State is Strimzi's or Kafka Connect's demand that the connector does not run; zero without one.
	State    Setting
	settings map[string]Setting
}

// A Setting is a key with its value. A default has the position of its connector.
type Setting struct {
	Key, Value string
	Position   evctl.Position

	composite bool // a list or a mapping; Kafka Connect takes only scalars
}

// Is reports whether the value is one of some words, in any letter case.
func (s Setting) Is(words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(s.Value, word) })
}

// An Error is a file without a readable PostgreSQL connector.
type Error = yamldoc.Error

// Parse returns the PostgreSQL connectors of a file, at least one. Other connectors and
// resources beside them are skipped. The error is an *Error.
func Parse(file string, text []byte) ([]*Connector, error) {
	start := evctl.Position{File: file, Line: 1, Column: 1}
	if len(text) > yamldoc.MaxBytes {
		return nil, errorAt(start, "%d bytes are over the limit of %d for a connector", len(text), yamldoc.MaxBytes)
	}
	text, err := textenc.ToUTF8(text)
	if err != nil {
		return nil, errorAt(start, "%v", err)
	}
	if at, found := templateAction(file, text); found {
		return nil, errorAt(at, "the file is a template; name the rendered connector")
	}
	read := fromYAML
	if trimmed := bytes.TrimSpace(text); len(trimmed) > 0 && (trimmed[0] == '{' || strings.EqualFold(path.Ext(file), ".json")) {
		read = fromJSON
	}
	all, err := read(file, text)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, errorAt(start, "the file has no connector; want JSON for Kafka Connect or a Strimzi KafkaConnector")
	}
	class := all[0].settings["connector.class"]
	all = slices.DeleteFunc(all, func(c *Connector) bool {
		return !slices.Contains([]string{postgresClass, "PostgresConnector", "Postgres"}, c.settings["connector.class"].Value)
	})
	if len(all) == 0 {
		return nil, errorAt(cmp.Or(class.Position, start), "the connector's class is %.100q; only %s is read", class.Value, postgresClass)
	}
	return all, nil
}

func errorAt(at evctl.Position, format string, args ...any) error {
	return &Error{Position: at, Message: fmt.Sprintf(format, args...)}
}

// templateAction finds the first action of Helm or Jinja outside a comment line.
func templateAction(file string, text []byte) (evctl.Position, bool) {
	at := evctl.Position{File: file}
	for line := range bytes.Lines(text) {
		at.Line++
		if before, _, found := bytes.Cut(line, []byte("{{")); found && !bytes.HasPrefix(bytes.TrimSpace(line), []byte("#")) {
			at.Column = len(bytes.Runes(before)) + 1
			return at, true
		}
	}
	return at, false
}

func (c *Connector) set(key, value string, at evctl.Position, composite bool) {
	if value = strings.TrimSpace(value); value != "" || composite {
		c.settings[key] = Setting{key, value, at, composite}
	}
}

// fromJSON reads the body of POST /connectors, that of PUT /connectors/NAME/config, or a resource.
func fromJSON(file string, text []byte) ([]*Connector, error) {
	doc, err := jsondoc.Parse(file, text)
	if wrong, ok := errors.AsType[*jsondoc.Error](err); ok {
		return nil, errorAt(wrong.Position, "%s", wrong.Message)
	} else if err != nil {
		return nil, err
	}
	if doc.Root.Get("kind") != nil {
		return fromYAML(file, text)
	}
	config := cmp.Or(doc.Root.Get("config"), doc.Root)
	if len(config.Members) == 0 {
		return nil, nil
	}
	c := &Connector{Position: doc.Position(config.Start, config.Start), settings: map[string]Setting{}}
	if state := doc.Root.Get("initial_state"); state != nil && !strings.EqualFold(state.Text, "running") {
		c.State = Setting{Key: "initial_state", Value: state.Text, Position: doc.Position(state.Start, state.End)}
	}
	for _, m := range config.Members {
		key, value := doc.Key(m), m.Value.Text
		if m.Value.Kind == jsondoc.Bool {
			value = strconv.FormatBool(m.Value.Bool)
		}
		c.set(m.Name, value, doc.Position(key.Start, key.End), m.Value.Kind == jsondoc.Array || m.Value.Kind == jsondoc.Object)
	}
	return []*Connector{c}, nil
}

func fromYAML(file string, text []byte) ([]*Connector, error) {
	docs, err := yamldoc.ParseAll(file, text)
	var out []*Connector
	for _, doc := range docs {
		for _, resource := range append(doc.Root().Get("items").Items(), doc.Root()) {
			if resource.Get("kind").Text() != "KafkaConnector" {
				continue
			}
			config, class := resource.Get("spec", "config"), resource.Get("spec", "class")
			if !config.IsMapping() {
				return nil, errorAt(resource.Get("kind").Position(), "the KafkaConnector has no spec.config")
			}
			c := &Connector{Position: config.Position(), settings: map[string]Setting{}}
			for _, key := range []string{"pause", "state"} {
				if n := resource.Get("spec", key); !(Setting{Value: n.Text()}).Is("", "false", "running") {
					c.State = Setting{Key: "spec." + key, Value: n.Text(), Position: n.Position()}
				}
			}
			for _, e := range config.Entries() {
				c.set(e.Key, e.Value.Text(), e.Value.Position(), e.Value.IsMapping() || len(e.Value.Items()) > 0)
			}
			for key, n := range map[string]yamldoc.Node{"connector.class": class, "tasks.max": resource.Get("spec", "tasksMax")} {
				c.set(key, n.Text(), n.Position(), false)
			}
			out = append(out, c)
		}
	}
	return out, err
}
