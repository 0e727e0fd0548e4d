package partitions

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The layouts of the S3 sinks for Kafka Connect. Their names give only a file's first offset.
const (
	// Confluent has TOPIC+PARTITION+FIRST.EXT, and beside it ….keys.EXT and ….headers.EXT.
	Confluent = "Confluent"
	// Aiven has TOPIC-PARTITION-FIRST, with any format under that name.
	Aiven = "Aiven"
)

// The first extension of a file that lies beside Confluent's values.
const (
	keysFile    = "keys"
	headersFile = "headers"
)

func parseConfluent(name string) (ID, File, bool) {
	if HoldsTombstones(name) {
		return ID{}, File{}, false
	}
	id, f, extensions, ok := parseSink(name, "+")
	if liesBesideValues(extensions) {
		f.role, extensions = liesBeside, extensions[1:]
	}
	return id, f, ok && len(extensions) > 0 && areFormats(extensions)
}

// maxPartitions tells a partition from a date or a time in a name such as orders-20261011-1.
const maxPartitions = 1 << 16

func parseAiven(name string) (ID, File, bool) {
	id, f, extensions, ok := parseSink(name, "-")
	stem := strings.TrimSuffix(path.Base(name), strings.Join(append([]string{""}, extensions...), "."))
	return id, f, ok && areFormats(extensions) && id.Number < maxPartitions && !endsInDate(stem)
}

// parseSink reads TOPIC, PARTITION and FIRST between delimiters, and the extensions behind them.
func parseSink(name, delimiter string) (id ID, f File, extensions []string, ok bool) {
	dir, base := path.Split(name)
	parts := strings.Split(base, delimiter)
	n := len(parts)
	if n < 3 {
		return id, f, nil, false
	}
	last := strings.Split(parts[n-1], ".")
	number, badNumber := strconv.ParseUint(parts[n-2], 10, 31)
	first, badFirst := strconv.ParseUint(last[0], 10, 63)
	id = ID{Root: sinkRoot(dir), Topic: strings.Join(parts[:n-2], delimiter), Number: int32(number)}
	return id, File{First: int64(first), Next: Unknown}, last[1:], badNumber == nil && badFirst == nil && id.Topic != "" && id.Topic[0] != '.'
}

func areFormats(extensions []string) bool {
	known := []string{"json", "jsonl", "csv", "bin", "avro", "parquet", "gz", "zst", "zstd", "snappy"}
	return !slices.ContainsFunc(extensions, func(e string) bool { return !slices.Contains(known, e) })
}

// endsInDate recognizes a name such as orders-2026-10-11, whose numbers are no partition and offset.
// A date without hyphens is an offset, unless two numbers stand before it.
func endsInDate(stem string) bool {
	return slices.ContainsFunc([]string{"-2006-01", "-2006-01-02", "-2006-01-02-15", "-20060102", "-2006010215"}, func(layout string) bool {
		cut := max(0, len(stem)-len(layout))
		t, err := time.Parse(layout, stem[cut:])
		_, _, _, numbered := parseSink(stem[:cut], "-")
		return err == nil && t.Year()/100 == 20 && (numbered || strings.Count(layout, "-") > 1)
	})
}

// sinkRoot leaves out the folders over which a sink spreads one partition: those that are
// a number or a time, and NAME=VALUE at the end.
func sinkRoot(dir string) string {
	folders := strings.Split(strings.TrimSuffix(dir, "/"), "/")
	return strings.Join(slices.DeleteFunc(folders[:rootLength(folders)], isTime), "/")
}

// rootLength counts the folders of a path up to the last one that cannot divide a partition.
func rootLength(folders []string) int {
	n := len(folders)
	for n > 0 && dividesPartition(folders[n-1]) {
		n--
	}
	return n
}

func dividesPartition(folder string) bool { return strings.Contains(folder, "=") || isTime(folder) }

func isTime(folder string) bool {
	value := folder[strings.Index(folder, "=")+1:]
	return strings.ContainsAny(value, digits) && strings.Trim(value, digits+"-_:.TZ ") == ""
}

const digits = "0123456789"

// HoldsTombstones reports whether a file has the keys or headers of tombstones. Confluent's sink
// keeps them in a folder of their own, without values, so their place in the partition is unknown.
func HoldsTombstones(name string) bool {
	_, _, extensions, ok := parseSink(name, "+")
	return ok && path.Base(path.Dir(name)) == "tombstone" && liesBesideValues(extensions)
}

func liesBesideValues(extensions []string) bool {
	return len(extensions) > 1 && (extensions[0] == keysFile || extensions[0] == headersFile)
}

// findUnpaired notes the files that lack the keys or headers which other files of their topic have beside them.
func findUnpaired(all []*Partition) {
	topicOf := func(p *Partition) ID { return ID{Layout: p.Layout, Root: p.Root, Topic: p.Topic} }
	stored := map[ID]Parts{}
	for _, p := range all {
		var earlier Parts
		for i, f := range p.Files {
			p.Files[i].Lost, earlier = earlier&^partsBeside(f), earlier|partsBeside(f)
		}
		stored[topicOf(p)] |= earlier
	}
	for _, p := range all {
		for i, f := range p.Files {
			p.Files[i].Unpaired = stored[topicOf(p)] &^ partsBeside(f)
		}
	}
}

func partsBeside(f File) (parts Parts) {
	for _, o := range f.Beside {
		if _, _, extensions, _ := parseSink(o.Name, "+"); extensions[0] == keysFile {
			parts |= Keys
		} else {
			parts |= Headers
		}
	}
	return parts
}
