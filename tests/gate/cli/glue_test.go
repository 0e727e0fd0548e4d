package cli

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// glue SUBJECT FILE… serves a registry of AWS Glue, prod, that has the Avro schemas
// as versions, and sets HEADER1 and so on to what a serializer writes before their
// data, in base64. It is a stand-in unless EVCTL_GLUE names an emulator, as under
// make test-glue.
func glue(ts *testscript.TestScript, _ bool, args []string) {
	endpoint := os.Getenv("EVCTL_GLUE")
	if endpoint == "" {
		server := httptest.NewServer(&glueServer{subject: args[0]})
		ts.Defer(server.Close)
		endpoint = server.URL
	}
	ts.Setenv("AWS_ENDPOINT_URL", endpoint)
	ts.Setenv("AWS_ACCESS_KEY_ID", "id")
	ts.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	callGlue(ts, "CreateRegistry", `{"RegistryName":"prod"}`)
	operation, request := "CreateSchema", `{"RegistryId":{"RegistryName":"prod"},"SchemaName":%q,"DataFormat":"AVRO","Compatibility":"BACKWARD","SchemaDefinition":%q}`
	for i, file := range args[1:] {
		id := callGlue(ts, operation, fmt.Sprintf(request, args[0], ts.ReadFile(file)))
		header, err := hex.DecodeString("0300" + strings.ReplaceAll(id, "-", ""))
		ts.Check(err)
		ts.Setenv(fmt.Sprint("HEADER", i+1), base64.StdEncoding.EncodeToString(header))
		operation, request = "RegisterSchemaVersion", `{"SchemaId":{"RegistryName":"prod","SchemaName":%q},"SchemaDefinition":%q}`
	}
}

func callGlue(ts *testscript.TestScript, operation, body string) (versionID string) {
	request, err := http.NewRequest(http.MethodPost, ts.Getenv("AWS_ENDPOINT_URL"), strings.NewReader(body))
	ts.Check(err)
	request.Header.Set("X-Amz-Target", "AWSGlue."+operation)
	request.Header.Set("Content-Type", "application/x-amz-json-1.1")
	request.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=id/20260101/eu-west-1/glue/aws4_request, SignedHeaders=host, Signature=0")
	response, err := http.DefaultClient.Do(request)
	ts.Check(err)
	defer response.Body.Close()
	var answer struct{ SchemaVersionID string }
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || response.StatusCode != http.StatusOK {
		ts.Fatalf("%s: %s, %v", operation, response.Status, err)
	}
	return answer.SchemaVersionID
}

// A glueServer holds one subject.
type glueServer struct {
	subject  string
	versions []map[string]any
}

type glueRequest struct {
	SchemaID, RegistryID              struct{ RegistryName, SchemaName string }
	SchemaVersionNumber               struct{ VersionNumber int }
	SchemaVersionID, SchemaDefinition string
}

func (g *glueServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request glueRequest
	json.NewDecoder(r.Body).Decode(&request)
	answer := g.answer(strings.TrimPrefix(r.Header.Get("X-Amz-Target"), "AWSGlue."), request)
	if answer == nil {
		w.WriteHeader(http.StatusBadRequest)
		answer = map[string]any{"__type": "EntityNotFoundException"}
	}
	json.NewEncoder(w).Encode(answer)
}

func (g *glueServer) answer(operation string, r glueRequest) map[string]any {
	named := r.SchemaID.RegistryName == "prod" && r.SchemaID.SchemaName == g.subject
	switch n := len(g.versions); {
	case r.SchemaDefinition != "":
		g.versions = append(g.versions, map[string]any{
			"SchemaArn": "arn:aws:glue:eu-west-1:1:schema/prod/" + g.subject, "SchemaVersionId": fmt.Sprintf("0f1e2d3c-4b5a-4978-8796-%012d", n),
			"VersionNumber": n + 1, "SchemaDefinition": r.SchemaDefinition, "DataFormat": "AVRO", "Status": "AVAILABLE",
		})
		return g.versions[n]
	case operation == "CreateRegistry", operation == "GetRegistry" && r.RegistryID.RegistryName == "prod":
		return map[string]any{}
	case operation == "GetSchema" && named:
		return map[string]any{"LatestSchemaVersion": n, "Compatibility": "BACKWARD"}
	case operation == "ListSchemaVersions" && named:
		return map[string]any{"Schemas": g.versions}
	}
	for _, v := range g.versions {
		if v["SchemaVersionId"] == r.SchemaVersionID || named && v["VersionNumber"] == r.SchemaVersionNumber.VersionNumber {
			return v
		}
	}
	return nil
}
