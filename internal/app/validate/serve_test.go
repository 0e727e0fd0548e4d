package validate

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/devtools/loopback"
)

// remoteWithIDs serves a registry with two versions of order.paid. Its version 2 has
// the content of the local version 1.
func remoteWithIDs(t *testing.T) (*config.Config, *httptest.Server) {
	t.Helper()
	answers := map[string]string{
		"/subjects/order.paid/versions":                           "[1,2]",
		"/subjects/order.paid/versions/1":                         `{"subject":"order.paid","version":1,"id":6,"schemaType":"JSON","schema":"{}"}`,
		"/subjects/order.paid/versions/2":                         `{"subject":"order.paid","version":2,"id":7,"guid":"0F1E2D3C-4B5A-6978-8796-A5B4C3D2E1F0","schemaType":"JSON","schema":"{\"type\":\"object\"}"}`,
		"/schemas/ids/7/versions":                                 `[{"subject":"order.paid","version":2}]`,
		"/schemas/ids/6/versions":                                 `[{"subject":"order.paid","version":1}]`,
		"/schemas/guids/0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0/ids": `[{"context":".","id":7}]`,
	}
	server := loopback.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, ok := answers[r.URL.Path]
		if !ok {
			w.WriteHeader(http.StatusNotFound)
			answer = `{"error_code":40403,"message":"not found"}`
		}
		fmt.Fprint(w, answer)
	}))
	t.Cleanup(server.Close)
	root := t.TempDir()
	file := filepath.Join(root, "schemas/events/order.paid/1.json")
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(`{ "type": "object" }`), 0o644); err != nil {
		t.Fatal(err)
	}
	cfg := config.Default()
	cfg.Root, cfg.Registry = root, config.Registry{Name: "events", Dir: "schemas", URL: server.URL}
	return cfg, server
}

func TestRemoteIDsAreMatchedByContent(t *testing.T) {
	cfg, server := remoteWithIDs(t)
	store, err := sources.OpenStore(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	c := store.Source.(interface {
		evctl.Source
		Called(context.Context, wire.Name) ([]*evctl.Schema, error)
	})
	versions, err := store.Prefetching.Versions(t.Context(), "order.paid")
	if err != nil || len(versions) != 2 || versions[1].ID != 6 || versions[0].Version != 1 || versions[0].ID != 7 || versions[0].GUID != "0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0" {
		t.Errorf("got %+v, %v", versions, err)
	}
	if plain, err := c.Versions(t.Context(), "order.paid"); err != nil || plain[0].ID != 0 {
		t.Errorf("without prefetching: %+v, %v", plain, err)
	}
	for name, want := range map[wire.Name]string{
		{Format: wire.Confluent, ID: 7}: "events/order.paid@1 schemas/events/order.paid/1.json, events/order.paid@2 order.paid@2.json",
		{Format: wire.Confluent, ID: 6}: server.Listener.Addr().String() + "/order.paid@1 order.paid@1.json", // remote only
		{Format: wire.Confluent, ID: 5}: "",
		{Format: wire.GUID, UUID: [16]byte{0x0f, 0x1e, 0x2d, 0x3c, 0x4b, 0x5a, 0x69, 0x78, 0x87, 0x96, 0xa5, 0xb4, 0xc3, 0xd2, 0xe1, 0xf0}}: "events/order.paid@1 schemas/events/order.paid/1.json, events/order.paid@2 order.paid@2.json",
		{Format: wire.Glue}: "",
	} {
		found, err := c.Called(t.Context(), name)
		got := ""
		for _, s := range found {
			got = strings.TrimPrefix(got+", "+s.SchemaRef.String()+" "+s.File, ", ")
		}
		if err != nil || got != want {
			t.Errorf("%s: got %s, %v, want %s", name.Schema(), got, err, want)
		}
	}
}

func TestAVersionThatOnlyTheRemoteRegistryHas(t *testing.T) {
	cfg, _ := remoteWithIDs(t)
	store, err := sources.OpenStore(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	remote, err := sources.RemoteOnly(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range []evctl.Source{store.Source, remote} {
		if s, err := source.Get(t.Context(), evctl.SchemaRef{Subject: "order.paid", Version: 2}); err != nil || s.ID != 7 {
			t.Errorf("got %+v, %v", s, err)
		}
	}
}
