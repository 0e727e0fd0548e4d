package partitions_test

import (
	"fmt"
	"strings"
	"testing"
)

// The stored values are those that the header converters of Kafka Connect give.
func TestHeadersOfSinks(t *testing.T) {
	for _, c := range []struct {
		converter string
		stored    []string // by row: NAME=JSON …
		want      string   // in the last row
		doubt     bool
	}{
		{"bytes", []string{`ce_specversion="MS4w" bin="/wCB" none=null empty=""`}, "ce_specversion=1.0 bin=\xff\x00\x81 none=null empty=", false},
		{"bytes", []string{`ce_specversion="1.0" ce_id="1234"`}, "ce_specversion=1.0 ce_id=1234", true},
		{"bytes", []string{`token="Mg==" type="order.paid"`}, "token=2 type=order.paid", false},
		{"bytes", []string{`ce_specversion=1 ce_id="YQ==" ce_time="Nw=="`}, "ce_specversion=1.0 ce_id=a ce_time=7", false},
		{"bytes", []string{`ce_specversion="MQ==" ce_id="YQ=="`}, "ce_specversion=1 ce_id=a", false},
		{"bytes", []string{`ce_specversion="MS4w" ce_specversion=1`}, "ce_specversion=1.0 ce_specversion=1.0", false},
		{"bytes", []string{`ce_specversion="MQ==" ce_specversion=1`}, "ce_specversion=1 ce_specversion=1", false},
		{"simple", []string{`ce_specversion=1 ce_specversion=1`}, "ce_specversion=1.0 ce_specversion=1.0", false},
		{"bytes", []string{`ce_specversion="MS4w" ce_specversion="MC4z" ce_specversion=1`}, "ce_specversion=1.0 ce_specversion=0.3 ce_specversion=0.3", false},
		{"bytes", []string{`ce_specversion="1"`}, "ce_specversion=1", true},
		{"", []string{`token="MQ=="`, `token="Mg==" type="order.paid"`}, "token=Mg== type=order.paid", true},
		{"", []string{`none=null empty=""`}, "none=null empty=", false},
		{"", []string{`env="prod"`}, "env=prod", true},
		{"", append(make([]string, 1001), `n="MDA3"`), "n=MDA3", true},
		{"", []string{`ce_specversion="1.0"`, `ce_specversion="1"`}, "ce_specversion=1", true},
		{"string", []string{`ce_specversion="1"`}, "ce_specversion=1", false},
		{"string", []string{`n="MQ=="`}, "n=MQ==", false},
		{"simple", []string{`n="MQ=="`}, "n=MQ==", false},
		{"simple", []string{`ce_time=1785542400123 ce_specversion=1`}, "ce_time=2026-08-01T00:00:00.123Z ce_specversion=1.0", false},
		{"simple", []string{`ce_specversion="1" ce_time="2026-08-01"`}, "ce_specversion=1.0 ce_time=2026-08-01T00:00:00.000Z", false},
		{"simple", []string{`ce_specversion="1" ce_time="1785542400123"`}, "ce_specversion=1.0 ce_time=2026-08-01T00:00:00.123Z", false},
		{"simple", []string{`ce_specversion="1" ce_time="noon"`}, "ce_specversion=1.0 ce_time=noon", false},
		{"simple", []string{`ce_specversion="1.0" ce_time="2026-08-01"`}, "ce_specversion=1.0 ce_time=2026-08-01", false},
	} {
		files := sinkFiles{}
		for _, row := range c.stored {
			var pairs []string
			for pair := range strings.FieldsSeq(row) {
				name, value, _ := strings.Cut(pair, "=")
				pairs = append(pairs, fmt.Sprintf(`{"key":%q,"value":%s}`, name, value))
			}
			list := "[" + strings.Join(pairs, ",") + "]"
			files["t+0+0.json"] += "{}\n"
			files["t+0+0.headers.json"] += list + "\n"
			files["t-0-0"] += `{"value":{},"headers":` + list + "}\n"
		}
		for _, p := range listSink(t, files).Partitions {
			p.HeaderConverter = c.converter
			got := printSink(p)
			if !strings.Contains(got, "{} "+c.want+" | lacks") || strings.Contains(got, "known converter") != c.doubt {
				t.Errorf("%s: got %q, want %q; in doubt: %v", p.Layout, got[max(len(got)-200, 0):], c.want, c.doubt)
			}
		}
	}
}

func TestTypedHeadersAreNotConverted(t *testing.T) {
	const schema = `{"type":"record","name":"R","fields":[{"name":"value","type":"bytes"},{"name":"headers","type":{"type":"map","values":"string"}}]}`
	for name, value := range map[string]string{"ce_specversion": "1", "context": "dGVuYW50LTQy"} {
		file := avroFile(t, schema, map[string]any{"value": []byte("v"), "headers": map[string]string{name: value}})
		p := listSink(t, sinkFiles{"t-0-0.avro": file}).Partitions[0]
		for _, p.HeaderConverter = range []string{"", "simple", "bytes"} {
			if got, want := printSink(p), "0 null v "+name+"="+value+" | lacks offsets, timestamps, keys, exact form"; got != want {
				t.Errorf("converter %q: got %q, want %q", p.HeaderConverter, got, want)
			}
		}
	}
}
