package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
)

// A slowGlue holds one subject, a, whose later versions are PENDING when first read.
// A definition with a field named refused then fails, unless the mode is NONE or the
// checkpoint has that field too. One write meets a conflict. A deleted version keeps its number.
type slowGlue struct {
	sync.Mutex
	mode       string
	versions   []map[string]any
	busy       bool
	checkpoint int // an index of versions
}

func (g *slowGlue) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	g.Lock()
	defer g.Unlock()
	var request struct {
		glueRequest
		Compatibility string
	}
	json.NewDecoder(r.Body).Decode(&request)
	answer := g.answer(strings.TrimPrefix(r.Header.Get("X-Amz-Target"), "AWSGlue."), request.glueRequest, request.Compatibility)
	if code, failed := answer.(string); failed {
		w.WriteHeader(http.StatusBadRequest)
		answer = map[string]any{"__type": code}
	}
	json.NewEncoder(w).Encode(answer)
}

// answer returns a response, or the code of an error.
func (g *slowGlue) answer(operation string, r glueRequest, mode string) any {
	at := slices.IndexFunc(g.versions, func(v map[string]any) bool {
		return v["SchemaDefinition"] == r.SchemaDefinition || v["SchemaVersionId"] == r.SchemaVersionID || v["VersionNumber"] == r.SchemaVersionNumber.VersionNumber
	})
	switch n := len(g.versions); {
	case operation == "GetRegistry":
		return struct{}{}
	case operation == "ListSchemas":
		return map[string]any{"Schemas": []any{map[string]any{"SchemaName": "a-value"}}}
	case r.SchemaID.SchemaName != "" && r.SchemaID.SchemaName != "a-value":
		return "EntityNotFoundException"
	case operation == "UpdateSchema":
		g.mode, g.checkpoint = mode, n-1
		return struct{}{}
	case operation == "DeleteSchemaVersions":
		g.versions[n-1]["Status"], g.versions[n-1]["SchemaDefinition"] = "DELETING", "deleted"
		return struct{}{}
	case operation == "CreateSchema" && n > 0:
		return "AlreadyExistsException"
	case operation == "RegisterSchemaVersion" && !g.busy:
		g.busy = true
		return "ConcurrentModificationException"
	case at >= 0:
		v := g.versions[at]
		marked := func(i int) bool { return strings.Contains(g.versions[i]["SchemaDefinition"].(string), "refused") }
		if v["Status"] == "PENDING" {
			if v["Status"] = "AVAILABLE"; marked(at) && g.mode != "NONE" && !marked(g.checkpoint) {
				v["Status"] = "FAILURE"
			}
		}
		return v
	case r.SchemaDefinition != "":
		if n == 0 {
			g.mode = mode
		}
		format := "AVRO"
		if strings.Contains(r.SchemaDefinition, "$schema") {
			format = "JSON"
		}
		g.versions = append(g.versions, map[string]any{
			"SchemaArn": "arn:aws:glue:eu-west-1:1:schema/pushed/a-value", "SchemaVersionId": fmt.Sprint("id-", n),
			"VersionNumber": n + 1, "SchemaDefinition": r.SchemaDefinition, "DataFormat": format, "Status": "PENDING",
		})
		return g.versions[n]
	case operation == "GetSchema" && n > 0:
		return map[string]any{"LatestSchemaVersion": n, "NextSchemaVersion": n + 1, "Compatibility": g.mode, "SchemaCheckpoint": g.checkpoint + 1}
	case operation == "ListSchemaVersions" && n > 0:
		return map[string]any{"Schemas": g.versions}
	}
	return "EntityNotFoundException"
}

// TestGluePush uses the emulator that EVCTL_GLUE names, as under make test-glue.
func TestGluePush(t *testing.T) {
	t.Parallel()
	endpoint := os.Getenv("EVCTL_GLUE")
	emulated := endpoint != ""
	if !emulated {
		server := httptest.NewServer(&slowGlue{})
		defer server.Close()
		endpoint = server.URL
	}
	w := newRepository(t, "glue: {registry: pushed, region: eu-west-1}")
	w.env = append(w.env, "AWS_ENDPOINT_URL="+endpoint, "AWS_EC2_METADATA_DISABLED=true", "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY="+password)
	call := func(operation, body string) {
		request, err := http.NewRequest(http.MethodPost, endpoint, strings.NewReader(body))
		w.must(err)
		request.Header = http.Header{"X-Amz-Target": {"AWSGlue." + operation}, "Content-Type": {"application/x-amz-json-1.1"},
			"Authorization": {"AWS4-HMAC-SHA256 Credential=id/20260101/eu-west-1/glue/aws4_request, SignedHeaders=host, Signature=0"}}
		response, err := http.DefaultClient.Do(request)
		w.must(err)
		response.Body.Close()
	}
	if emulated { // with one subject that it knows, the check does without ListSchemas, which moto lacks
		call("CreateRegistry", `{"RegistryName":"pushed"}`)
		call("CreateSchema", fmt.Sprintf(`{"RegistryId":{"RegistryName":"pushed"},"SchemaName":"known-value","DataFormat":"AVRO","Compatibility":"FULL_ALL","SchemaDefinition":%q}`, avroRecord("Known")))
		w.write("schemas/events/known/1.avsc", avroRecord("Known"))
	}
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x:acme.Shared"))
	w.write("shared/shared.avsc", avroRecord("Shared"))
	w.write("evctl.yaml", w.read("evctl.yaml")+"import-roots: [shared]\n")
	w.commit()
	if emulated {
		w.run(0, "evctl registry push", `2.avsc as version 2 of a-value`)
	} else {
		w.run(0, "evctl registry push & evctl registry push && wait $!", `2.avsc as version 2 of a-value`)
	}
	w.run(0, "evctl registry push", `nothing to register`)
	w.clean("--all")
	if emulated { // moto neither lists schemas nor checks compatibility
		return
	}
	w.run(0, "rm -r schemas && evctl registry pull", `a: 2 versions, mode FULL_ALL`)
	w.run(0, "cat schemas/events/a/2.avsc", `"name": "acme.Shared"`)
	w.run(0, "git clean -qfd && git checkout -q .")
	w.write("schemas/events/a/3.avsc", avroRecord("A", "x:acme.Shared", "refused"))
	w.commit()
	w.run(1, "evctl registry push", `3.avsc in a-value.*FAILURE`)
	w.write("schemas/events/b/1.json", `{"$ref":"../../../shared/c.json"}`)
	w.write("shared/c.json", `{"type":"object"}`)
	w.commit()
	w.run(1, "evctl check", `Glue has no references`)
	w.run(1, "evctl registry push", `Glue has no references`, `has refused this version of a`)
}
