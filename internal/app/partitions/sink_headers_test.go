package partitions_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/app/partitions"
)

// The stored values are those that the header converters of Kafka Connect give.
func TestHeadersOfSinks(t *testing.T) {
	uuid := b64("0190D3A0-7b1c-7c3e-8a2b-000000000001")
	for _, c := range []struct {
		settings string   // see settingsOf
		stored   []string // by row: NAME=JSON …
		want     string   // in the last row
		doubt    string   // part of the cause; ! marks a decisive one
	}{
		{"bytes none", []string{`ce_specversion="MS4w" bin="/wCB" none=null empty=""`}, "ce_specversion=1.0 bin=\xff\x00\x81 none=null empty=", ""},
		{"bytes", []string{`bin="/wA="`}, "bin=\xff\x00", ""},
		{"bytes", []string{`ce_specversion="MQ==" ce_id="YQ=="`}, "ce_specversion=1 ce_id=a", ""},
		{"bytes", []string{`token="Mg==" type="order.paid"`}, "token=2 type=order.paid", `!header "type" is not base64`},
		{"bytes", []string{`ce_specversion="1"`}, "ce_specversion=1", "!is not base64"},
		{"bytes", []string{`ce_specversion="MC4z" ce_specversion="1.0"`}, "ce_specversion=0.3 ce_specversion=1.0", "!is not base64"},
		{"bytes", []string{`env="prod"`}, "env=\xa6\xba\x1d", "may be text"},
		{"bytes", []string{`ce_source="shop"`}, "ce_source=\xb2\x1a)", "!may be text"},

		{"bytes ce_specversion", []string{`ce_specversion="MC4z" ce_specversion=1`}, "ce_specversion=0.3", ""},
		{"bytes type env", []string{`token="Mg==" env="prod" type="order.paid"`}, "token=2", ""},
		{"bytes env", []string{`token="Mg==" type="order.paid" env="prod"`}, "token=2 type=order.paid", "!is not base64"},
		{"simple ce_specversion", []string{`ce_specversion=0.3 ce_specversion=1`}, "ce_specversion=0.3", ""},
		{"string a a", []string{`a="0" a="1" a="2"`}, "a=0", ""},
		{"string env", []string{`env="a" n="1"`}, "env=a n=1", "!does not end in the inserted header"},
		{"string env", []string{``, `n="1" env="a"`}, "n=1", "!does not end in the inserted header"},
		{"bytes -deleted env", []string{`n="MQ==" env="prod"`, `n="MQ==" env="prod" deleted=true`}, "n=1", ""},
		{"string -id", []string{`event_id="a"`, `event_id="a" id="b" n="1"`}, "event_id=a n=1", ""},
		{"bytes -deleted", []string{`n="MQ==" env="prod"`}, "n=1 env=\xa6\xba\x1d", "may be text"},

		{"", []string{`event_id="a" id="b"`}, "event_id=a id=b", "disagrees with an earlier"},
		{"string", []string{`event_id="a" ce_id="b"`}, "event_id=a ce_id=b", "!disagrees with an earlier"},
		{"string", []string{`ce_id="a" id="\"a\""`}, `ce_id=a id="a"`, ""},
		{"", []string{`content-type="application/json" ce_source="shop"`}, "content-type=application/json ce_source=shop", "may be base64"},
		{"", []string{`Content-Type="YS9i"`}, "Content-Type=YS9i", "!may be base64"},
		{"string", []string{`ce_specversion="0.3" CE-SpecVersion="1.0"`}, "ce_specversion=0.3 CE-SpecVersion=1.0", "!disagrees with an earlier"},
		{"", []string{`id="a" id="b"`}, "id=a id=b", "disagrees with an earlier"},
		{"string none", []string{`ce_id="a" ce_id="b"`}, "ce_id=a ce_id=b", ""},
		{"string", []string{`hop="a" hop="b"`}, "hop=a hop=b", ""},
		{"simple", []string{`ce_specversion=1 ce_specversion=1`}, "ce_specversion=1.0 ce_specversion=1.0", ""},

		{"", []string{`token="MQ=="`, `token="Mg==" type="order.paid"`}, "token=Mg== type=order.paid", "may be base64"},
		{"", []string{`none=null empty=""`}, "none=null empty=", ""},
		{"", []string{`env="prod"`, `env="prod" ce_id="YQ=="`, `env="prod"`}, "env=prod", `!"ce_id" may be base64`},
		{"", []string{`__value_schema_id="YQ=="`}, "__value_schema_id=YQ==", "!may be base64"},
		{"", append(make([]string, 1001), `n="MDA3"`), "n=MDA3", "may be base64"},
		{"", []string{`ce_specversion="1.0"`, `ce_specversion="1"`}, "ce_specversion=1", "!may have been parsed"},

		{"string", []string{`ce_specversion="1"`}, "ce_specversion=1", ""},
		{"string", []string{`n="MQ=="`}, "n=MQ==", ""},
		{"string", []string{`ce_id="YQ==" ce_type="Paid"`}, "ce_id=YQ== ce_type=Paid", ""},
		{"string none", []string{`ce_specversion="MS4w" ce_specversion="1.0"`}, "ce_specversion=MS4w ce_specversion=1.0", "!contradicts"},
		{"string", []string{`ce_id="YQ==" ce_type="YS5i"`}, "ce_id=YQ== ce_type=YS5i", "!contradicts"},
		{"simple", []string{`ID="` + uuid + `"`}, "ID=" + uuid, "!contradicts"},
		{"simple", []string{`cause="` + uuid + `"`}, "cause=" + uuid, ""},

		{"simple", []string{`ce_time=1785542400123 ce_specversion=1`}, "ce_time=2026-08-01T00:00:00.123Z ce_specversion=1.0", ""},
		{"simple", []string{`ce_specversion="1" ce_time="2026-08-01"`}, "ce_specversion=1.0 ce_time=2026-08-01T00:00:00.000Z", ""},
		{"simple", []string{`ce_specversion="1" ce_time="1785542400123"`}, "ce_specversion=1.0 ce_time=2026-08-01T00:00:00.123Z", ""},
		{"simple", []string{`ce_specversion="1" ce_time="noon"`}, "ce_specversion=1.0 ce_time=noon", ""},
		{"simple", []string{`ce_specversion="1.0" ce_time="2026-08-01"`}, "ce_specversion=1.0 ce_time=2026-08-01", ""},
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
			p.Headers = settingsOf(t, c.settings)
			if got := printSink(p); !strings.Contains(got, "{} "+c.want+" | lacks") {
				t.Errorf("%s, %s: got %q, want %q", p.Layout, c.settings, got[max(len(got)-200, 0):], c.want)
			}
			cause, decisive := strings.CutPrefix(c.doubt, "!")
			if got := doubtOf(p); !strings.Contains(got.Cause, cause) || (got.Cause == "") != (cause == "") || got.Decisive != decisive {
				t.Errorf("%s, %s, %s: got the doubt %+v, want %q", p.Layout, c.settings, c.want, got, c.doubt)
			}
		}
	}
}

// settingsOf reads a converter, and then NAME for an inserted header and -NAME for a sink-only one.
func settingsOf(t *testing.T, text string) (s partitions.HeaderSettings) {
	for i, word := range strings.Fields(text) {
		if name, only := strings.CutPrefix(word, "-"); i == 0 {
			s.Converter = word
		} else if only {
			s.SinkOnly = append(s.SinkOnly, name)
		} else {
			s.Inserted = append(s.Inserted, name)
		}
	}
	if err := s.ParseNames(); err != nil {
		t.Fatal(err)
	}
	return s
}

// doubtOf returns the doubt behind the last record.
func doubtOf(p *partitions.Partition) partitions.Doubt {
	r := p.Read(p.Files, 0)
	defer r.Close()
	for {
		if _, err := r.Next(); err != nil {
			return r.About().Doubt
		}
	}
}

func TestTypedHeadersAreNotConverted(t *testing.T) {
	const schema = `{"type":"record","name":"R","fields":[{"name":"value","type":"bytes"},{"name":"headers","type":{"type":"map","values":"string"}}]}`
	for name, value := range map[string]string{"ce_specversion": "1", "context": "dGVuYW50LTQy"} {
		file := avroFile(t, schema, map[string]any{"value": []byte("v"), "headers": map[string]string{name: value}})
		p := listSink(t, sinkFiles{"t-0-0.avro": file}).Partitions[0]
		for _, p.Headers.Converter = range []string{"", "simple", "bytes"} {
			if got, want := printSink(p), "0 null v "+name+"="+value+" | lacks offsets, timestamps, keys, exact form"; got != want {
				t.Errorf("converter %q: got %q, want %q", p.Headers.Converter, got, want)
			}
		}
	}
}

func TestInsertedHeaderInCSV(t *testing.T) {
	const row = "dg==,Y2VfaWQ=:c2VudA==;ZW52:ZXU=;Y2VfaWQ=:c2luaw==;\n" // ce_id=sent, env=eu, ce_id=sink
	for _, c := range []struct {
		stated, want string
		doubt        bool
	}{
		{"bytes", "v ce_id=sent env=eu ce_id=sink |", true},
		{"bytes ce_id", "v ce_id=sent env=eu |", false},
		{"bytes env", "v ce_id=sent env=eu ce_id=sink |", true},
		{"bytes -ce_id", "v env=eu |", false},
	} {
		p := listSink(t, sinkFiles{"t-0-0": row}).Partitions[0]
		p.Headers = settingsOf(t, c.stated)
		if got, doubt := printSink(p), doubtOf(p); !strings.Contains(got, c.want) || (doubt.Cause != "") != c.doubt {
			t.Errorf("%s: got %q and %+v", c.stated, got, doubt)
		}
	}
}

// A map keeps the last value of a name, which is the inserted one.
func TestInsertedHeaderInAMap(t *testing.T) {
	const schema = `{"type":"record","name":"R","fields":[{"name":"value","type":"bytes"},{"name":"headers","type":{"type":"map","values":"string"}}]}`
	for stated, kept := range map[string]bool{"env": true, "-env": false, "-ce_id": false, "ce_type": true, "event_id": true} {
		name := strings.TrimPrefix(stated, "-")
		file := avroFile(t, schema, map[string]any{"value": []byte("v"), "headers": map[string]string{name: "inserted", "n": "1"}})
		p := listSink(t, sinkFiles{"t-0-0.avro": file}).Partitions[0]
		p.Headers = settingsOf(t, "string "+stated)
		got, doubt := printSink(p), doubtOf(p)
		if !strings.Contains(got, " n=1 ") || strings.Contains(got, name+"=inserted") != kept || (doubt.Cause != "") != kept {
			t.Errorf("%s: got %q and %+v", stated, got, doubt)
		}
	}
}
