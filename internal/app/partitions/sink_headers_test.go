package partitions_test

import (
	"fmt"
	"strings"
	"testing"
)

// The stored values are those that the header converters of Kafka Connect give.
func TestHeadersOfSinks(t *testing.T) {
	for _, c := range []struct {
		stored []string // by row: NAME=JSON …
		want   string   // in the last row
		doubt  bool
	}{
		{[]string{`ce_specversion="MS4w" ce_type="b3JkZXIucGxhY2Vk" bin="/wCB" none=null empty=""`}, "ce_specversion=1.0 ce_type=order.placed bin=\xff\x00\x81 none=null empty=", false},
		{[]string{`n="MQ=="`, `n="MDA3"`}, "n=007", false},
		{append(make([]string, 1001), `n="MQ=="`), "n=1", false},
		{[]string{`token="MQ=="`, `token="Mg==" type="order.paid"`}, "token=Mg== type=order.paid", false},
		{[]string{`env="prod" trace="4bf92f3577b34da6" n=1234`}, "env=prod trace=4bf92f3577b34da6 n=1234", false},
		{[]string{`code="zzzzzzzz"`, `code="YWJjYWJj"`}, "code=YWJjYWJj", false},
		{[]string{`signature="/wCBAA=="`}, "signature=/wCBAA==", true},
		{append(make([]string, 1001), `n="MDA3"`), "n=MDA3", true},
		{[]string{`ce_time=1785542400123 ce_specversion=1`}, "ce_time=2026-08-01T00:00:00.123Z ce_specversion=1.0", false},
		{[]string{`ce_specversion="1" ce_time="2026-08-01"`}, "ce_specversion=1.0 ce_time=2026-08-01T00:00:00.000Z", false},
		{[]string{`ce_specversion="1" ce_time="1785542400123"`}, "ce_specversion=1.0 ce_time=2026-08-01T00:00:00.123Z", false},
		{[]string{`ce_specversion="1" ce_time="noon"`}, "ce_specversion=1.0 ce_time=noon", false},
		{[]string{`ce_specversion="1.0" ce_time="2026-08-01"`}, "ce_specversion=1.0 ce_time=2026-08-01", false},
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
			got := printSink(p)
			if !strings.Contains(got, "{} "+c.want+" | lacks") || strings.Contains(got, "known encoding") != c.doubt {
				t.Errorf("%s: got %q, want %q; in doubt: %v", p.Layout, got[max(len(got)-200, 0):], c.want, c.doubt)
			}
		}
	}
}
