package validate

import (
	"bytes"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A partitionColumn is a directory NAME=VALUE in the path of a file.
type partitionColumn struct {
	name     string
	value    []byte // JSON; nil for null
	envelope bool   // it is a field of the envelope
}

func partitionColumns(file string) (columns []partitionColumn) {
	numbers := []string{"schema_version", "aggregate_version", "writer_epoch"}
	texts := []string{"event_id", "event_type", "schema_ref", "aggregate_type", "aggregate_id", "origin_region", "occurred_at", "producer", "correlation_id", "traceparent"}
	for dir := range strings.SplitSeq(filepath.ToSlash(filepath.Dir(file)), "/") {
		name, text, ok := strings.Cut(dir, "=")
		if !ok || name == "payload" {
			continue
		}
		if decoded, err := url.PathUnescape(text); err == nil {
			text = decoded
		}
		c := partitionColumn{name: name, envelope: slices.Contains(numbers, name) || slices.Contains(texts, name)}
		if n, err := strconv.ParseInt(text, 10, 64); err == nil && slices.Contains(numbers, name) {
			c.value = strconv.AppendInt(nil, n, 10)
		} else if text != "__HIVE_DEFAULT_PARTITION__" && text != "NULL" {
			c.value = jsondoc.AppendString(nil, text)
		}
		columns = append(slices.DeleteFunc(columns, func(outer partitionColumn) bool { return outer.name == name }), c)
	}
	return columns
}

// restorePartitions returns a function that undoes Hive partitioning, or nil if the file
// needs none. It adds the envelope's fields that were moved to the path. From the rows
// of a table it also removes the other partition columns, such as a day.
func restorePartitions(file string, table bool) func(record []byte) ([]byte, error) {
	columns := slices.DeleteFunc(partitionColumns(file), func(c partitionColumn) bool { return !c.envelope && !table })
	if len(columns) == 0 {
		return nil
	}
	return func(record []byte) ([]byte, error) {
		if !slices.ContainsFunc(columns, func(c partitionColumn) bool { return c.envelope || bytes.Contains(record, []byte(`"`+c.name+`":`)) }) {
			return record, nil
		}
		doc, err := jsondoc.Parse(file, record)
		if err != nil || len(doc.Root.Members) == 0 {
			return record, nil // the checker reports it
		}
		event := bytes.Clone(record[:doc.Root.End-1])
		if table {
			event = append(event[:0], '{')
			for _, m := range doc.Root.Members {
				if !slices.ContainsFunc(columns, func(c partitionColumn) bool { return !c.envelope && c.name == m.Name }) {
					event = appendMember(event, m.Name, record[m.Value.Start:m.Value.End])
				}
			}
		}
		for _, c := range columns {
			if c.envelope && c.value != nil && doc.Root.Get(c.name) == nil {
				event = appendMember(event, c.name, c.value)
			}
		}
		return append(event, '}'), nil
	}
}

func appendMember(object []byte, name string, value []byte) []byte {
	if len(object) > 1 {
		object = append(object, ',')
	}
	return append(append(jsondoc.AppendString(object, name), ':'), value...)
}
