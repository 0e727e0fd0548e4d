package released

import (
	"bytes"
	"encoding/base64"
	"slices"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/envelope"
)

func storedFile(t *testing.T, name string) []byte {
	archive, err := txtar.ParseFile(repositoryArchive)
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(archive.Files, func(f txtar.File) bool { return f.Name == name })
	if i < 0 {
		t.Fatalf("%s has no %s", repositoryArchive, name)
	}
	return archive.Files[i].Data
}

func TestBundleValidatesEvents(t *testing.T) {
	t.Parallel()
	bundle, err := base64.StdEncoding.DecodeString(string(storedFile(t, "stored/contracts.zip.base64")))
	if err != nil {
		t.Fatal(err)
	}
	files, err := envelope.FromBundle(bundle)
	if err != nil {
		t.Fatal(err)
	}
	for subject, want := range map[string]int{"ledger.entry_posted": 3, "order.paid": 3, "payment.settled": 2, "shipment.dispatched": 2} {
		if versions, err := files.Versions(t.Context(), subject); len(versions) != want {
			t.Errorf("%s has %d versions, want %d: %v", subject, len(versions), want, err)
		}
	}
	options := files.Options()
	if options.Registry != "events" || options.MaxBytes != 900000 || options.Semantics.Draft != "7" {
		t.Errorf("the options of the bundle were not read: %+v", options)
	}
	validator, err := envelope.NewValidator(t.Context(), files, options, "order.paid")
	if err != nil {
		t.Fatal(err)
	}
	for event := range bytes.Lines(storedFile(t, "rel/events/orders.ndjson")) {
		if err := validator.Validate(event); err != nil {
			t.Errorf("valid event: %v", err)
		}
		if validator.Validate(bytes.Replace(event, []byte(`"qty":`), []byte(`"qty":-`), 1)) == nil {
			t.Errorf("a negative quantity is accepted in %s", event)
		}
	}
}
