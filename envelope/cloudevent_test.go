package envelope_test

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

// cloudSchemas returns a bundle's schemas, of which three have registry ids.
func cloudSchemas(t testing.TB) *envelope.Files {
	const attributes = `"specversion":{},"id":{},"source":{},"type":{}`
	fsys := fstest.MapFS{}
	for name, text := range map[string]string{
		"order.paid/1.json": `{"$id":"https://example.com/paid/1","type":"object","properties":{"amount":{"type":"string"}}}`,
		"order.paid/2.json": `{"$id":"https://example.com/paid/2","type":"object","properties":{"amount":{"type":"integer"}}}`,
		"Plain/1.json":      `{"type":"object","properties":{"specversion":{"type":"integer"}}}`,
		"ping/1.json":       `{"type":"null"}`,
		"twin.a/1.json":     `{"$id":"https://example.com/twin"}`,
		"twin.b/1.json":     `{"$id":"https://example.com/twin"}`,
		"broken/1.json":     `{"$ref":"missing.json"}`,
		"whole/1.json": `{"allOf":[{"$ref":"#/$defs/base"},{"oneOf":[
			{"properties":{"type":{"const":"whole"},"data":{"properties":{"amount":{"type":"integer"}}}},"required":["type"]},
			{"properties":{"type":{"const":"other"},"data":{"type":"string"}},"required":["type"]}]}],
			"$defs":{"base":{"properties":{"specversion":{},"id":{},"source":{}}}}}`,
		"event/1.json": `{"$id":"https://example.com/event/1","properties":{` + attributes + `,"dataschema":{},"data_base64":{},
			"data":{"properties":{"amount":{"type":"integer","maximum":9}}}}}`,
		"generic/1.json": `{"properties":{` + attributes + `,"dataschema":{},"datacontenttype":{},"data":{},"data_base64":{}}}`,
		"bare/1.json":    `{"properties":{` + attributes + `,"dataschema":{}}}`,
		"partial/1.json": `{"required":["type","data"],"properties":{"id":{},"type":{},"data":{"properties":{"amount":{"type":"integer"}}}}}`,
		"hook/1.json":    `{"required":["source","type","data"],"properties":{"source":{},"type":{},"data":{},"try":{"type":"integer"}}}`,
		"relay/1.json":   `{"properties":{"id":{},"data":{"properties":{"id":{},"amount":{"type":"integer"}}}}}`,
		"open/1.json":    `{"properties":{"data":{"required":["amount"]}}}`,
		"batch/1.json":   `{"type":"array","items":{"properties":{` + attributes + `}}}`,
		"count/1.avsc":   `{"type":"record","name":"C","fields":[{"name":"n","type":"int"},{"name":"text","type":"string"}]}`,
		"note/1.proto":   `syntax = "proto3"; message Note { string text = 1; } message Other { int32 n = 1; }`,
	} {
		fsys["events/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	named := func(subject string, id uint32) *evctl.Schema {
		return &evctl.Schema{SchemaRef: evctl.SchemaRef{Registry: "events", Subject: subject, Version: 1}, ID: id}
	}
	bundle, err := envelope.WriteBundle(fsys, accepting(), named("order.paid", 1), named("count", 2), named("note", 3))
	if err != nil {
		t.Fatal(err)
	}
	files, err := envelope.FromBundle(bundle)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func accepting() envelope.Options {
	return envelope.Options{CloudEvents: envelope.CloudEvents{Accept: true}}
}

func cloudValidator(t testing.TB) *envelope.Validator {
	files := cloudSchemas(t)
	v, err := envelope.NewValidator(context.Background(), files, files.Options())
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// structured returns a CloudEvent of a type, with more members.
func structured(kind string, members ...string) envelope.Record {
	head := `{"specversion":"1.0","id":"1","source":"/shop","type":"` + kind + `"`
	return envelope.Record{Text: []byte(strings.Join(append([]string{head}, members...), ",") + "}")}
}

// binaryMode returns a CloudEvent of a type, with more headers as KEY=VALUE.
func binaryMode(kind, data string, headers ...string) envelope.Record {
	r := envelope.Record{Text: []byte(data)}
	for _, h := range append([]string{"ce_specversion=1.0", "ce_id=1", "ce_source=/shop", "ce_type=" + kind}, headers...) {
		key, value, _ := strings.Cut(h, "=")
		r.Headers = append(r.Headers, envelope.Header{Key: key, Value: []byte(value)})
		if key == "__value_schema_id" {
			r.Header = []byte(value)
		}
	}
	return r
}

func inBase64(data string) string {
	return `"data_base64":"` + base64.StdEncoding.EncodeToString([]byte(data)) + `"`
}

func rulesAndPaths(findings []evctl.Finding) string {
	var all []string
	for _, f := range findings {
		all = append(all, strings.TrimSpace(strings.TrimPrefix(f.Rule, "envelope/")+" "+f.Path))
	}
	return strings.Join(all, "; ")
}

func readRecords(t testing.TB, c *envelope.Checker, subject string, records ...envelope.Record) (envelope.Summary, []evctl.Finding) {
	var found []evctl.Finding
	line := 0
	next := func() (envelope.Record, error) {
		if line++; line > len(records) {
			return envelope.Record{}, io.EOF
		}
		r := records[line-1]
		r.Line = line
		return r, nil
	}
	stream := envelope.Stream{Name: "e", Records: next, Framed: true, Plain: true, Subject: evctl.SchemaRef{Subject: subject}, Workers: 1}
	sum, err := c.Read(context.Background(), stream, func(f evctl.Finding) { found = append(found, f) })
	if err != nil {
		t.Fatal(err)
	}
	return sum, found
}

type cloudCase struct {
	record envelope.Record
	want   string
}

func cloudCases() map[string]cloudCase {
	const good, bad, paid = `"data":{"amount":5}`, `"data":{"amount":"5"}`, "order.paid"
	const attribute, wrong = "cloudevent-attribute ", "payload-valid /data/amount"
	id := func(n byte) string { return "\x00\x00\x00\x00" + string(n) }
	text := func(s string) envelope.Record { return envelope.Record{Text: []byte(s)} }
	return map[string]cloudCase{
		"latest of the type":      {structured(paid, good), ""},
		"wrong data":              {structured(paid, bad), wrong},
		"undeclared field":        {structured(paid, `"data":{"x":1}`), "payload-unknown-field /data/x"},
		"unknown type":            {structured("nobody", good), "schema-known /type"},
		"by $id":                  {structured("com.example.Paid", `"dataschema":"https://example.com/paid/1#"`, bad), ""},
		"by $id, wrong data":      {structured(paid, `"dataschema":"https://example.com/paid/1"`, good), wrong},
		"by ref":                  {structured("x", `"dataschema":"events/order.paid@1"`, bad), ""},
		"by URN":                  {structured("x", `"dataschema":"urn:evctl:events/order.paid@2"`, bad), wrong},
		"unregistered ref":        {structured(paid, `"dataschema":"events/order.paid@3"`, good), "schema-known /dataschema"},
		"unregistered $id":        {structured(paid, `"dataschema":"https://example.com/paid/3"`, good), "schema-known /dataschema"},
		"schema without $id":      {structured("ping", `"dataschema":"https://example.com/ping"`), "dataschema-known /dataschema"},
		"$id of two subjects":     {structured("x", `"dataschema":"https://example.com/twin"`), "schema-known /dataschema"},
		"$id of the type too":     {structured("twin.a", `"dataschema":"https://example.com/twin"`), ""},
		"schema of another type":  {structured("ping", `"dataschema":"https://example.com/paid/2"`, good), "schema-ref-agrees /dataschema"},
		"no data":                 {structured(paid), "payload-valid /data"},
		"no data, none wanted":    {structured("ping", `"data":null`), ""},
		"JSON in base64":          {structured(paid, inBase64(`{"amount":"5"}`)), wrong},
		"XML":                     {structured(paid, `"datacontenttype":"text/xml"`, `"data":"<a/>"`), "payload-unchecked /data"},
		"JSON suffix":             {structured(paid, `"datacontenttype":"Application/Vnd.X+JSON; charset=utf-8"`, good), ""},
		"broken schema":           {structured("broken", good), "payload-unchecked /data"},
		"data with a specversion": {structured("Plain", `"data":{"specversion":"x"}`), "payload-valid /data/specversion"},
		"whole":                   {structured("whole", good), ""},
		"whole, wrong data":       {structured("whole", bad), "payload-valid /type; payload-valid /data; " + wrong},
		"whole, base64":           {structured("whole", inBase64(`{}`)), ""},
		"whole, binary":           {binaryMode("whole", `{"amount":5}`), ""},

		"whole, wrong base64":     {structured("event", inBase64(`{"amount":"5"}`)), wrong},
		"whole, XML":              {structured("generic", `"datacontenttype":"text/xml"`, inBase64("<a/>")), "payload-unchecked /data"},
		"whole, content-type":     {binaryMode("event", `{"amount":5}`, "content-type=application/json"), ""},
		"whole, not JSON":         {binaryMode("event", `1,"id":2`), "event-json /data"},
		"whole without data":      {structured("bare", good), "payload-unchecked /data"},
		"whole, unregistered $id": {structured("event", `"dataschema":"https://example.com/event/9"`, good), "schema-known /dataschema"},
		"whole by dataschema":     {structured(paid, `"dataschema":"events/generic@1"`, bad), wrong},
		"whole by type":           {structured("event", `"dataschema":"events/order.paid@2"`, `"data":{"amount":10}`), wrong},
		"attributes and data":     {structured("bare", `"dataschema":"events/order.paid@2"`, good), ""},
		"whole and Avro":          {structured("generic", `"dataschema":"events/count@1"`, `"datacontenttype":"avro/binary"`, inBase64("\x02\x02a")), ""},
		"data with data":          {structured("hook", `"data":{"source":1,"type":1,"data":1,"try":"x"}`), "payload-valid /data/try"},
		"data with data, binary":  {binaryMode("hook", `{"source":1,"type":1,"data":1}`), ""},
		"both modes":              {binaryMode(paid, string(structured(paid, bad).Text), "content-type=application/json"), wrong},
		"dataschema of nothing":   {structured(paid, `"dataschema":"#"`, good), ""},

		"Avro, JSON type":         {binaryMode("count", "\x02\x02a", "content-type=application/json"), "payload-unchecked /data"},
		"Protobuf, JSON type":     {structured("note", `"datacontenttype":"application/json"`), "payload-unchecked /data"},
		"Avro":                    {structured("count", inBase64("\x02\x02a")), ""},
		"Avro like a prefix":      {structured("count", inBase64("\x00\x08abcd")), ""},
		"Avro, truncated":         {structured("count", inBase64("\x02\x04a")), "payload-valid /data/text"},
		"Avro as JSON":            {structured("count", `"data":{"n":1}`), "payload-unchecked /data"},
		"Avro by id":              {binaryMode("x", id(2)+"\x02\x02a", "content-type=application/avro"), ""},
		"Avro by unknown id":      {binaryMode("count", id(9)+"\x02\x02a"), "schema-known"},
		"Protobuf":                {structured("note", inBase64("\x0a\x01a")), ""},
		"Protobuf, not UTF-8":     {binaryMode("note", id(3)+"\x00\x0a\x01\xff"), "payload-valid /data/text"},
		"Protobuf, other message": {binaryMode("note", id(3)+"\x02\x02\x08\x01"), "payload-valid /data"},

		"binary":                 {binaryMode(paid, `{"amount":5}`, "Content-Type=application/json", "CE_Subject=o1"), ""},
		"binary, wrong data":     {binaryMode(paid, `{"amount":"5"}`), wrong},
		"binary, not JSON":       {binaryMode(paid, `{`), "event-json /data"},
		"binary, empty":          {binaryMode(paid, ""), "payload-valid /data"},
		"binary, prefix":         {binaryMode(paid, id(1)+`{"amount":"5"}`), ""},
		"binary, id in a header": {binaryMode(paid, `{"amount":5}`, "__value_schema_id="+id(1)), wrong},
		"binary, unknown id":     {binaryMode(paid, id(9)+`{"amount":5}`), "header-known"},
		"binary, two schemas":    {binaryMode(paid, id(1)+`{}`, "ce_dataschema=events/order.paid@2"), "header-agrees"},
		"binary, not UTF-8":      {binaryMode(paid, `{}`, "ce_subject=\xff"), attribute + "/subject"},
		"binary, data header":    {binaryMode(paid, `{}`, "ce_data=1"), attribute + "/data"},
		"structured, prefix":     {text(id(1) + string(structured("x", good).Text)), wrong},
		"structured by header":   {binaryMode("x", `{"id":"1","source":"/s","type":"ping"}`, "content-type=Application/CloudEvents+json"), strings.TrimSpace(attribute)},

		"version 0.3":     {text(`{"specversion":"0.3","id":"1","source":"/s","type":"ping"}`), attribute + "/specversion"},
		"escaped name":    {text(`{"\u0073pecversion":"1.0","id":"","source":"/s","type":"ping"}`), attribute + "/id"},
		"source":          {text(`{"specversion":"1.0","id":"1","source":"a b","type":"ping"}`), attribute + "/source"},
		"legal values":    {structured("ping", `"time":"2016-12-31t23:59:60.123456789012+05:30"`, `"subject":null`, `"a1":-5`, `"b":true`, `"c":""`), ""},
		"time":            {structured("ping", `"time":"2026-02-30T09:30:00Z"`), attribute + "/time"},
		"large integer":   {structured("ping", `"n":2147483648`), attribute + "/n"},
		"object":          {structured("ping", `"n":{}`), attribute + "/n"},
		"upper-case name": {structured("ping", `"myExt":1`), attribute + "/myExt"},
		"control":         {structured("ping", `"subject":"a\nb"`), attribute + "/subject"},
		"both data":       {structured(paid, good, inBase64("{}")), attribute + "/data_base64"},
		"not base64":      {structured(paid, `"data_base64":"?"`), attribute + "/data_base64"},
	}
}

func TestCloudEvents(t *testing.T) {
	v, checker := cloudValidator(t), envelope.NewChecker(cloudSchemas(t), accepting())
	for name, c := range cloudCases() {
		sum, found := readRecords(t, checker, "", c.record)
		if got := rulesAndPaths(found); got != c.want {
			t.Errorf("%s: got %q, want %q: %v", name, got, c.want, found)
		}
		valid := !slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Severity >= evctl.Error })
		if valid != (sum.Valid == 1) || sum.CloudEvents.Events != 1 {
			t.Errorf("%s: got %+v for %v", name, sum, found)
		}
		err := v.ValidateMessage(envelope.Writer(), c.record.Headers, c.record.Text)
		if invalid, ok := errors.AsType[*envelope.InvalidError](err); ok == valid || ok && rulesAndPaths(invalid.Findings()) != rulesAndPaths(found) {
			t.Errorf("%s: the Validator says %v, the stream %v", name, err, found)
		}
	}
}

func TestCloudEventsNeedTheOption(t *testing.T) {
	v, err := envelope.NewValidator(context.Background(), cloudSchemas(t), envelope.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range cloudCases() {
		if v.ValidateMessage(envelope.Writer(), c.record.Headers, c.record.Text) == nil {
			t.Errorf("%s is valid", name)
		}
	}
	reading := envelope.NewChecker(cloudSchemas(t), envelope.Options{Role: envelope.Reader(evctl.SchemaRef{})})
	for _, r := range []envelope.Record{structured("order.paid", `"data":{}`), binaryMode("order.paid", "{}")} {
		if _, found := readRecords(t, reading, "order.paid", r); rulesAndPaths(found) != "not-an-event" {
			t.Errorf("%s with a subject: got %v", r.Text, found)
		}
	}
}

func TestCloudEventWithoutASchemaIsNeverValid(t *testing.T) {
	lax := accepting()
	lax.Rules = map[string]evctl.Severity{"envelope/schema-known": evctl.Off, "envelope/payload-unchecked": evctl.Off}
	for _, checker := range []*envelope.Checker{envelope.NewChecker(nil, lax), envelope.NewChecker(cloudSchemas(t), lax)} {
		if sum, _ := readRecords(t, checker, "", structured("nobody")); sum.Unchecked != 1 {
			t.Errorf("got %+v, want an unchecked event", sum)
		}
	}
}

func TestCloudEventsUnderASubjectOrAReader(t *testing.T) {
	const good, bad = `"data":{"amount":5,"new":1}`, `"data":{"amount":"5"}`
	const wrong = "payload-valid /data/amount"
	batch := envelope.Record{Text: fmt.Appendf(nil, "[%s]", structured("x", bad).Text)}
	for i, c := range []struct {
		subject, reader string
		record          envelope.Record
		want            string
		plain           int
	}{
		{"order.paid", "", structured("x", good), "", 0},
		{"order.paid", "", structured("x", bad), wrong, 0},
		{"order.paid", "", batch, wrong, 0},
		{"order.paid", "", binaryMode("x", `{"amount":"5"}`), wrong, 0},
		{"order.paid", "", structured("x", bad, bad), "event-json", 1},
		{"order.paid", "", structured("x", `"dataschema":"events/ping@1"`), "schema-ref-agrees /dataschema", 0},
		{"whole", "", structured("whole", good, `"Any_Name":1`), "", 1},
		{"Plain", "", envelope.Record{Text: []byte(`{"specversion":3}`)}, "", 1},
		{"Plain", "", structured("x", `"data":{"specversion":3}`), "", 0},
		{"order.paid", "", structured("x", `"dataschema":"https://example.com/paid/3"`, good), "schema-known /dataschema", 0},
		{"order.paid", "", envelope.Record{Text: []byte(`{"specVersion":"1.0","id":"1","source":"/s","type":"x",` + good + `}`)},
			"cloudevent-attribute; cloudevent-attribute /specVersion", 0},
		{"order.paid", "", envelope.Record{Text: []byte(`{"specVersion":"1.5","amount":1}`)}, "", 1},
		{"partial", "", structured("x", good), "", 1},
		{"partial", "", structured("x", `"data":{"id":"1","amount":"5"}`), wrong, 1},
		{"partial", "", binaryMode("x", `{"amount":"5"}`), wrong, 0},
		{"relay", "", structured("x", `"data":{"id":"1","data":{"amount":"5"}}`), "payload-valid /data/data/amount", 0},
		{"partial", "", structured("x", `"data":{"amount":"5","data":"blob"}`), wrong, 1},
		{"open", "", binaryMode("x", `{"other":1}`), "payload-valid /data", 0},
		{"hook", "", binaryMode("x", `{"source":1,"type":1,"try":1}`), "payload-valid /data", 0},
		{"event", "", structured("x", inBase64(`{"amount":"5"}`)), wrong, 0},
		{"event", "", binaryMode("x", string(structured("x", good).Text), "content-type=application/json"), "", 1},
		{"batch", "", batch, "", 1},
		{"", "order.paid", structured("order.paid", `"dataschema":"events/generic@1"`, bad), wrong, 0},
		{"", "order.paid", structured("order.paid", `"dataschema":"events/order.paid@1"`, bad), wrong, 0},
		{"", "order.paid", structured("order.paid", `"dataschema":"events/order.paid@9"`, good), "", 0},
		{"", "order.paid", structured("ping", good), "schema-known /type", 0},
		{"", "order.paid", structured("nobody", good), "schema-known /type", 0},
	} {
		o := accepting()
		o.Role = envelope.Reader(evctl.SchemaRef{Subject: c.reader})
		sum, found := readRecords(t, envelope.NewChecker(cloudSchemas(t), o), c.subject, c.record)
		if got := rulesAndPaths(found); got != c.want || sum.Plain != c.plain {
			t.Errorf("case %d: got %q and %d plain records, want %q and %d", i, got, sum.Plain, c.want, c.plain)
		}
	}
}

func TestTheEnvelopeWinsOverCloudEvents(t *testing.T) {
	event := string(orderPaid("1", `{"order":"o_1","amount_minor":7,"specversion":"1.0"}`))
	checker := envelope.NewChecker(embeddedSource(t), accepting())
	for _, r := range []envelope.Record{{Text: []byte(event)}, binaryMode("x", event)} {
		if sum, found := readRecords(t, checker, "", r); rulesAndPaths(found) != "payload-unknown-field /payload/specversion" || sum.CloudEvents.Events > 0 {
			t.Errorf("got %+v, %v", sum, found)
		}
	}
}

func TestBatchOfCloudEvents(t *testing.T) {
	batch := fmt.Appendf(nil, "[%s,\n%s]", structured("ping").Text, structured("order.paid", `"data":{"amount":"5"}`).Text)
	invalid, ok := errors.AsType[*envelope.InvalidError](cloudValidator(t).Validate(batch))
	if !ok || rulesAndPaths(invalid.Findings()) != "payload-valid /1/data/amount" {
		t.Fatalf("got %v", invalid)
	}
	if v := invalid.Violations()[0]; string(batch[v.Offset:][:v.Length]) != `"5"` {
		t.Errorf("got %+v", v)
	}
	if err := cloudValidator(t).Validate([]byte("[ ]")); err != nil {
		t.Errorf("the empty batch: %v", err)
	}
	invalid, ok = errors.AsType[*envelope.InvalidError](cloudValidator(t).Validate(fmt.Appendf(nil, "[%s,7]", structured("ping").Text)))
	if !ok || invalid.Findings()[0].Path != "/1" {
		t.Errorf("an item that is no event: got %v", invalid)
	}
	sum, found := readRecords(t, envelope.NewChecker(cloudSchemas(t), accepting()), "", envelope.Record{Text: batch})
	if sum.Events != 2 || rulesAndPaths(found) != "payload-valid /data/amount; event-id-reused /id" || found[0].Position.Line != 2 {
		t.Errorf("got %+v, %v", sum, found)
	}
}

func TestIDsAndOrderOfCloudEvents(t *testing.T) {
	event := func(id, source, version string) envelope.Record {
		return binaryMode("order.paid", `{ "amount": 5 }`, "ce_id="+id, "ce_source="+source, "ce_subject=o1", "ce_seq="+version)
	}
	records := []envelope.Record{
		event("1", "/shop", "1"),
		structured("order.paid", `"subject":"o1"`, `"seq":1`, `"knativearrivaltime":"now"`, `"data":{"amount":5}`), // the same event
		event("1", "/other", "7"),
		event("2", "/shop", "003"),
		event("2", "/shop", "4"), // a redelivery unless seq orders the events
		event("3", "/shop", "x"),
	}
	for attribute, want := range map[string]string{
		"":    "",
		"seq": "version-gap /seq; event-id-reused /id; cloudevent-attribute /seq",
	} {
		o := accepting()
		o.CloudEvents.VersionAttribute = attribute
		sum, found := readRecords(t, envelope.NewChecker(cloudSchemas(t), o), "", records...)
		unordered, again := map[string]int{"": 6, "seq": 1}[attribute], map[string]int{"": 2, "seq": 1}[attribute]
		if got := rulesAndPaths(found); got != want || sum.Redelivered != again || sum.CloudEvents.Unordered != unordered || sum.CloudEvents.ByType != 6 {
			t.Errorf("attribute %q: got %q, %+v", attribute, got, sum)
		}
	}
}

func FuzzCloudEvents(f *testing.F) {
	for _, c := range cloudCases() {
		f.Add(c.record.Text, "", "")
		f.Add(c.record.Text, "ce_type", "count")
	}
	o := accepting()
	o.CloudEvents.VersionAttribute = "seq"
	v, checker := cloudValidator(f), envelope.NewChecker(cloudSchemas(f), o)
	f.Fuzz(func(t *testing.T, text []byte, key, value string) {
		r := envelope.Record{Text: text}
		if key != "" {
			r = binaryMode("order.paid", string(text), key+"="+value)
		}
		sum, _ := readRecords(t, checker, "", r, r)
		if err := v.ValidateMessage(envelope.Writer(), r.Headers, r.Text); err != nil && sum.CloudEvents.Events > 0 && sum.Valid == sum.Events {
			t.Errorf("the stream accepts what the Validator refuses: %v", err)
		}
	})
}
