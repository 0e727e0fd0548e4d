package service

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/rfc/mesh"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// LoadTopics reads the organisation's file of topics: a mapping topics of names
// to Kafka settings with the names of AsyncAPI's Kafka binding 0.5.0, or Strimzi's
// KafkaTopic resources.
func (o *Org) LoadTopics(fsys fs.FS, file string) error {
	if file == "" {
		o.Topics.Why = "org.topics is not set in evctl.yaml"
		return nil
	}
	o.Topics.State, o.Topics.Why = Broken, file+" cannot be read"
	topics, settings, err := readTopics(fsys, file)
	var wrong *yamldoc.Error
	switch {
	case errors.Is(err, fs.ErrNotExist):
		o.Fault = &Fault{Missing, file, file + " does not exist", evctl.Position{File: file}}
		return nil
	case errors.As(err, &wrong):
		o.Fault = &Fault{Unreadable, file, wrong.Message, wrong.Position}
		return nil
	case err != nil:
		return err
	}
	o.Topics = Input[map[string]Topic]{Value: topics, State: Present}
	run := hidden.Of(o)
	run.Topics = settings
	if run.Base != nil {
		if _, run.BaseTopics, err = readTopics(run.Base, file); !errors.Is(err, fs.ErrNotExist) {
			run.BaseTopicsErr = err
		}
	}
	return nil
}

// readDocuments parses a YAML or JSON file. One that is too large is not opened.
func readDocuments(fsys fs.FS, file string) ([]*yamldoc.Document, error) {
	info, err := fs.Stat(fsys, file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	if info.IsDir() {
		return nil, errorAtStart(file, "found a directory, want a file")
	}
	if info.Size() > yamldoc.MaxBytes {
		return nil, errorAtStart(file, fmt.Sprintf("%d bytes are over the limit of %d for one YAML file", info.Size(), yamldoc.MaxBytes))
	}
	text, err := fs.ReadFile(fsys, file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	return yamldoc.ParseRendered(file, text)
}

func errorAtStart(file, message string) error {
	return &yamldoc.Error{Position: evctl.Position{File: file, Line: 1, Column: 1}, Message: message}
}

func readTopics(fsys fs.FS, file string) (map[string]Topic, map[string]input.Topic, error) {
	docs, err := readDocuments(fsys, file)
	if err != nil {
		return nil, nil, err
	}
	var r settingReader
	topics, settings := map[string]Topic{}, map[string]input.Topic{}
	add := func(name string, spec, config yamldoc.Node, applied bool) {
		if _, twice := topics[name]; twice || name == "" || strings.Contains(name, "{{") {
			r.fail(spec, "topic name %q is empty, a template or defined twice", name)
		}
		topic := Topic{r.milliseconds(config.Get("retention.ms")), r.milliseconds(config.Get("segment.ms")), spec.Position()}
		if at := config.Get("retention.ms"); at.Exists() {
			topic.Position = at.Position()
		}
		topics[name] = topic
		settings[name] = input.Topic{
			Partitions: r.number(spec.Get("partitions")), Replicas: r.number(spec.Get("replicas")),
			MinInSync: r.number(config.Get("min.insync.replicas")), MaxMessageBytes: r.number(config.Get("max.message.bytes")),
			UncleanElection: r.flag(config.Get("unclean.leader.election.enable")), Compacted: r.compacted(config.Get("cleanup.policy")),
			Applied: applied, Position: spec.Position(),
		}
	}
	recognized := false
	for _, object := range mesh.Objects(docs) {
		switch list, spec := object.Get("topics"), object.Get("spec"); {
		case object.Get("kind").Text() == "KafkaTopic":
			if !spec.Exists() {
				spec = object
			}
			add(cmp.Or(spec.Get("topicName").Text(), object.Get("metadata", "name").Text()), spec, spec.Get("config"), true)
		case list.IsMapping():
			for _, entry := range list.Entries() {
				add(entry.Key, entry.Value, entry.Value.Get("topicConfiguration"), false)
			}
		default:
			continue
		}
		recognized = true
	}
	if !recognized {
		return nil, nil, errorAtStart(file, "want a key \"topics\" that maps topic names to their settings, or KafkaTopic resources")
	}
	return topics, settings, r.err
}

// A settingReader converts scalars and keeps the first error.
type settingReader struct{ err error }

func (r *settingReader) fail(node yamldoc.Node, format string, args ...any) {
	if r.err == nil {
		r.err = &yamldoc.Error{Position: node.Position(), Message: fmt.Sprintf(format, args...)}
	}
}

func setting[T any](node yamldoc.Node, value T) input.Setting[T] {
	if !node.Exists() {
		return input.Setting[T]{}
	}
	return input.Setting[T]{Value: value, Set: true, Position: node.Position()}
}

// wholeNumber also accepts 1000.0 and 6.048e+08, as Helm and JSON encoders write integers.
func wholeNumber(node yamldoc.Node) (int64, error) {
	n, err := strconv.ParseInt(node.Text(), 10, 64)
	if f, notFloat := strconv.ParseFloat(node.Text(), 64); err != nil && notFloat == nil && f == math.Trunc(f) && math.Abs(f) < 1<<53 {
		return int64(f), nil
	}
	return n, err
}

func (r *settingReader) number(node yamldoc.Node) input.Setting[int] {
	n, err := wholeNumber(node)
	if node.Exists() && (err != nil || n < -1 || n > math.MaxInt32) {
		r.fail(node, "%q is not a valid count: want a whole number", node.Text())
	}
	if n == -1 { // Kafka's value for the broker's default
		return input.Setting[int]{}
	}
	return setting(node, int(n))
}

func (r *settingReader) flag(node yamldoc.Node) input.Setting[bool] {
	text := strings.ToLower(node.Text())
	if node.Exists() && text != "true" && text != "false" {
		r.fail(node, "%q is not a boolean: want true or false", node.Text())
	}
	return setting(node, text == "true")
}

// compacted reads a cleanup.policy, which is a list or comma-separated.
func (r *settingReader) compacted(node yamldoc.Node) input.Setting[bool] {
	compact := false
	for _, item := range append(node.Items(), node) {
		for policy := range strings.SplitSeq(strings.ToLower(item.Text()), ",") {
			switch strings.TrimSpace(policy) {
			case "compact":
				compact = true
			case "delete", "":
			default:
				r.fail(item, "%q is not a cleanup policy: want delete or compact", item.Text())
			}
		}
	}
	return setting(node, compact)
}

func (r *settingReader) milliseconds(node yamldoc.Node) time.Duration {
	if !node.Exists() {
		return 0
	}
	n, err := wholeNumber(node)
	switch {
	case err != nil || n < -1:
		r.fail(node, "%q is not a valid number of milliseconds: want -1 or more", node.Text())
		return 0
	case n == -1 || n > int64(Forever/time.Millisecond):
		return Forever
	}
	return time.Duration(n) * time.Millisecond
}
