package confluent

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func refs(versions []*evctl.Schema) string {
	var texts []string
	for _, v := range versions {
		texts = append(texts, v.SchemaRef.String())
	}
	return strings.Join(texts, " ")
}

const guidSeven = "0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0"

func TestByID(t *testing.T) {
	t.Parallel()
	text := `,"schemaType":"JSON","schema":"{}"`
	f := newFake(t, map[string]string{
		"GET /schemas/ids/7/versions":              `[{"subject":"paid-value","version":2},{"subject":"other","version":1}]`,
		"GET /schemas/ids/10/versions":             `[{"subject":"odd-value","version":1}]`,
		"GET /schemas/ids/8/versions":              `404|{"error_code":40403,"message":"Schema 8 not found"}`,
		"GET /schemas/ids/9/versions":              `[{"subject":"paid-value","version":2}` + strings.Repeat(`,{"subject":"tenant-value","version":3}`, 200) + `]`,
		"GET /schemas/guids/" + guidSeven + "/ids": `[{"context":".us","id":8},{"context":".","id":7}]`,
		"GET /schemas/guids/of-nobody/ids":         `[]`,
		"GET /schemas/guids/too-old/ids":           `404|{"error_code":404,"message":"HTTP 404 Not Found"}`,
		"GET /subjects/paid-value/versions/2":      version("paid-value", 2, text+`,"guid":"0F1E2D3C-4B5A-6978-8796-A5B4C3D2E1F0"`),
		"GET /subjects/odd-value/versions/1":       version("odd-value", 1, `,"schemaType":"THRIFT","schema":"x"`),
	})
	r := open(t, Config{URLs: []string{f.URL}, Name: "events", SubjectTemplate: "{subject}-value"})
	for id, want := range map[uint32]string{7: "events/paid@2", 8: "", 10: ""} {
		found, err := r.ByID(t.Context(), id)
		if err != nil || refs(found) != want {
			t.Errorf("id %d: got %s, %v, want %s", id, refs(found), err, want)
		}
		if want != "" && (found[0].ID != 7 || found[0].GUID != guidSeven) {
			t.Errorf("id %d: got %d, %s", id, found[0].ID, found[0].GUID)
		}
	}
	if found, err := r.ByID(t.Context(), 9); err != nil || len(found) != 201 || refs(found[200:]) != "events/tenant@3" {
		t.Errorf("an id of many versions: got %d, %v", len(found), err)
	}
	for guid, want := range map[string]string{guidSeven: "events/paid@2", "of-nobody": "", "too-old": ""} {
		if found, err := r.ByGUID(t.Context(), guid); err != nil || refs(found) != want {
			t.Errorf("GUID %s: got %s, %v, want %s", guid, refs(found), err, want)
		}
	}
	f.Close()
	if _, err := r.ByID(t.Context(), 1); err == nil || !strings.Contains(err.Error(), "read the versions of schema id 1") {
		t.Errorf("a registry that is gone: %v", err)
	}
}

func TestSoftDeletedVersions(t *testing.T) {
	t.Parallel()
	f := newFake(t, map[string]string{
		"GET /contexts/.eu/schemas/ids/7/versions":    `[{"subject":":.eu:paid","version":1},{"subject":":.us:paid","version":4}]`,
		"GET /contexts/.eu/subjects/paid/versions/1":  version("paid", 1, `,"schema":"\"Money\"","references":[{"name":"Money","subject":":.eu:money","version":2}]`),
		"GET /contexts/.eu/subjects/money/versions/2": version("money", 2, `,"schema":"\"int\""`),
	})
	url := serve(t, func(w http.ResponseWriter, req *http.Request) {
		if req.URL.Query().Get("deleted") != "true" {
			req.URL.Path = "/deleted"
		}
		f.ServeHTTP(w, req)
	})
	r := open(t, Config{URLs: []string{url}, Name: "events", Context: ".eu"})
	found, err := r.ByID(t.Context(), 7)
	if err != nil || refs(found) != "events/paid@1" || found[0].Refs["Money"].Subject != "money" {
		t.Fatalf("got %v, %v", found, err)
	}
	if _, err := r.Get(t.Context(), found[0].SchemaRef); !errors.Is(err, evctl.ErrNotFound) {
		t.Errorf("a soft-deleted version is published: %v", err)
	}
}

func TestRemoteSubjectsOfAContext(t *testing.T) {
	t.Parallel()
	const all = `["b-key","a",":.eu:c",":.us:d"]`
	f := newFake(t, map[string]string{"GET /subjects": all, "GET /contexts/.eu/subjects": `[":.eu:c",":.us:d"]`})
	for context, want := range map[string]string{"": "a b-key", ".eu": "c"} {
		names, err := open(t, Config{URLs: []string{f.URL}, Context: context, SubjectTemplate: "{subject}-value"}).RemoteSubjects(t.Context())
		if err != nil || strings.Join(names, " ") != want {
			t.Errorf("context %q: got %v, %v, want %s", context, names, err, want)
		}
	}
}
