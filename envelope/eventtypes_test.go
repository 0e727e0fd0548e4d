package envelope_test

import (
	"bytes"
	"context"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

func otherNames(t *testing.T) (*envelope.Files, envelope.Options) {
	files := map[string][]byte{}
	for _, subject := range []string{"OrderPaid", "Refund", "OrderLost", "order-lost"} {
		files["schemas/events/"+subject+"/1.json"] = []byte(`{"properties": {"id": {"type": "string"}}}`)
	}
	return source(t, files).(*envelope.Files), envelope.Options{MatchEventTypes: true, EventTypes: map[string]string{"order.refunded": "Refund"}}
}

func eventOfType(name, payload string) []byte {
	return bytes.ReplaceAll(orderPaid("1", payload), []byte("order.paid"), []byte(name))
}

// remoteFiles lists its subjects as a registry's client does.
type remoteFiles struct{ *envelope.Files }

func (r remoteFiles) Subjects(context.Context) ([]string, error) { return r.Files.Subjects(), nil }

func TestCheckerAndValidatorFindTheSameSubject(t *testing.T) {
	files, options := otherNames(t)
	for _, c := range []struct {
		name, reader, payload string
		valid                 bool
	}{
		{"order.paid", "", `{"id":"a"}`, true},
		{"order.paid", "", `{"id":1}`, false},
		{"order.paid", "OrderPaid", `{"more":1}`, true},
		{"order.paid", "order.paid", `{"more":1}`, true},
		{"order.paid", "Refund", `{}`, false},
		{"order.refunded", "", `{}`, true},
		{"order.lost", "", `{}`, false},
		{"OrderPaid", "", `{}`, false},
		{"order_paid", "", `{}`, false},
	} {
		event := eventOfType(c.name, c.payload)
		options.Role = envelope.Writer()
		if c.reader != "" {
			options.Role = envelope.Reader(evctl.SchemaRef{Subject: c.reader})
		}
		for _, source := range []evctl.Source{files, remoteFiles{files}} {
			findings, err := envelope.NewChecker(source, options).Check(t.Context(), "event", event)
			if err != nil || (len(findings) == 0) != c.valid {
				t.Errorf("checker on %T, %+v: %v, %v", source, c, findings, err)
			}
			if err := newValidator(t, source, options).ValidateAs(options.Role, event); (err == nil) != c.valid {
				t.Errorf("validator on %T, %+v: %v", source, c, err)
			}
		}
	}
}

func TestBundleCarriesEventTypes(t *testing.T) {
	files, options := otherNames(t)
	paid, _ := files.Versions(t.Context(), "OrderPaid")
	refund, _ := files.Versions(t.Context(), "Refund")
	data, err := envelope.BundleSchemas(append(paid, refund...), options)
	if err != nil {
		t.Fatal(err)
	}
	bundle, err := envelope.FromBundle(data)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"order.paid", "order.refunded"} {
		if err := newValidator(t, bundle, envelope.Options{}).Validate(eventOfType(name, `{}`)); err != nil {
			t.Error(err)
		}
	}
}
