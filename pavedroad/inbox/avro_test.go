package inbox_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"regexp"
	"testing/fstest"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// A failingSource lists its versions at start-up, and fails every later fetch.
type failingSource struct{ evctl.Source }

func (failingSource) Get(context.Context, evctl.SchemaRef) (*evctl.Schema, error) {
	return nil, errors.New("the registry is down")
}

func testAvro(f *fixture) {
	const head = `{"type":"record","name":"Paid","fields":[{"name":"total","type":`
	files, err := envelope.FromFS(fstest.MapFS{
		"events/order.paid/1.avsc": {Data: []byte(head + `["long","null"]}]}`)},
		"events/order.paid/2.avsc": {Data: []byte(head + `"long"},{"name":"note","type":"string","default":""}]}`)},
	})
	f.must(err)
	options := envelope.Options{FetchTimeout: time.Minute, Logger: slog.New(slog.DiscardHandler)}
	validator, err := envelope.NewValidator(f.Context(), failingSource{files}, options, "order.paid")
	f.must(err)
	c := f.connect(inbox.Options{Validator: validator})
	withPayload := func(name, base64 string) []byte {
		return regexp.MustCompile(`"payload":\{.*?\}`).ReplaceAll(event(name), []byte(`"payload":"`+base64+`"`))
	}
	const ten, null = "ABQ=", "Ag=="
	f.must(c.Handle(f.Context(), withPayload("a1", ten)))
	f.must(c.Handle(f.Context(), withPayload("b1", null)))
	newer := bytes.Replace(withPayload("c1", ten), []byte(`"schema_version":1`), []byte(`"schema_version":3`), 1)
	for range 4 { // more than the attempts of a delivery
		if err := c.Handle(f.Context(), newer); !retry.IsOutage(err) {
			f.Errorf("an event whose schema cannot be fetched: %v", err)
		}
	}
	f.want(c, "a1", "b1:dead")
}
