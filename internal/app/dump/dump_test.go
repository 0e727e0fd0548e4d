package dump

import (
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/evctl/evctl/envelope"
)

func readAll(r io.Reader) (texts []string, err error) {
	var stream envelope.Stream
	Attach(&stream, r, 1000, Counts{})
	next := stream.Records
	if next == nil {
		next = envelope.Split(stream.Reader, 1000)
	}
	for {
		record, err := next()
		if err == io.EOF {
			return texts, nil
		}
		if err != nil {
			return texts, err
		}
		texts = append(texts, strings.TrimLeft(string(record.Text), " "))
	}
}

const event = `{"event_id":"é}{","payload":{"n":1}}`

func cases() map[string]struct {
	text string
	want []string
} {
	quoted := strconv.Quote(event)
	sns := `{"Type":"Notification","TopicArn":"t","Message":` + quoted + `}`
	bridge := `{"version":"0","detail-type":"d","source":"s","detail":` + event + `}`
	kcat := `{"topic":"t","partition":0,"offset":0,"payload":`
	one, two, cut := []string{event}, []string{event, event}, event[:len(event)-1]
	return map[string]struct {
		text string
		want []string
	}{
		"bare":          {event + "\n" + event, two},
		"concatenated":  {strings.Repeat(event, 100), slices.Repeat(one, 100)},
		"kcat":          {kcat + "null}\n" + kcat + quoted + "}\n", one},
		"kcat, binary":  {kcat + `"\u0000\u0000\u0000\u0000` + "\xff" + `\n"}`, []string{"\x00\x00\x00\x00\xff\n"}},
		"rpk":           {strings.Repeat("{\n  \"topic\": \"t\",\n  \"value\": "+quoted+",\n  \"timestamp\": 1,\n  \"partition\": 0,\n  \"offset\": 0\n}\n", 2), two},
		"Connect":       {`{"schema":{},"payload":{"a":null,"b":{"c":null}}}`, []string{`{"b":{}}`}},
		"SNS":           {sns, one},
		"SNS in SQS":    {`{"Messages":[{"MessageId":"1","Body":` + strconv.Quote(sns) + `},{"MessageId":"2","Body":` + quoted + `}]}`, two},
		"Lambda":        {`{"Records":[{"EventSource":"aws:sns","Sns":` + sns + `}]}`, one},
		"EventBridge":   {bridge + bridge, two},
		"keys":          {"k\t" + event + "\r\nk\tnull\nk:" + event, two},
		"JSON keys":     {`{"id":1}` + "\t" + event + "\n" + `{"id":1}:` + event, two},
		"truncated":     {cut + "\n" + event, []string{cut, event}},
		"framed values": {"\x00\x00\x00\x00\n\n\x01\n\x00\x00\x00\x00\x02a\n", []string{"\x00\x00\x00\x00\n\n\x01", "\x00\x00\x00\x00\x02a"}},
	}
}

func TestAttach(t *testing.T) {
	for name, c := range cases() {
		for _, r := range []io.Reader{strings.NewReader(c.text), iotest.OneByteReader(strings.NewReader(c.text))} {
			if got, err := readAll(r); err != nil || !slices.Equal(got, c.want) {
				t.Errorf("%s: got %q, %v, want %q", name, got, err, c.want)
			}
		}
	}
}

func TestErrors(t *testing.T) {
	if _, err := readAll(iotest.TimeoutReader(strings.NewReader(event))); err != iotest.ErrTimeout {
		t.Errorf("a read error in the first record: got %v", err)
	}
	lossy := `{"topic":"t","value":"\u0000\u0000\u0000\u0000\ufffd","timestamp":1,"partition":0,"offset":0}`
	if _, err := readAll(strings.NewReader(lossy)); err == nil || !strings.Contains(err.Error(), "rpk has replaced") {
		t.Errorf("a binary value of rpk: got %v", err)
	}
}

// The records must not depend on how the input arrives.
func FuzzAttach(f *testing.F) {
	for _, c := range cases() {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		whole, _ := readAll(strings.NewReader(text))
		if bytewise, _ := readAll(iotest.OneByteReader(strings.NewReader(text))); !slices.Equal(whole, bytewise) {
			t.Errorf("got %q at once and %q byte by byte", whole, bytewise)
		}
	})
}

func TestUnwrapLeavesBinaryCloudEventsOfATopic(t *testing.T) {
	const data = `{"schema":{},"payload":{"n":1}}`
	binary := []envelope.Header{{Key: "CE_specversion", Value: []byte("1.0")}}
	records := []envelope.Record{{Text: []byte(data), Headers: binary}, {}, {Headers: binary}, {Text: []byte(data)}}
	counts := Counts{}
	next := Unwrap(func() (r envelope.Record, err error) {
		r, records = records[0], records[1:]
		return r, nil
	}, counts)
	for _, want := range []string{data, "", `{"n":1}`} {
		if r, err := next(); err != nil || string(r.Text) != want {
			t.Errorf("got %q, %v, want %q", r.Text, err, want)
		}
	}
	if counts[Tombstones] != 1 {
		t.Errorf("got %v, want one tombstone", counts)
	}
}
