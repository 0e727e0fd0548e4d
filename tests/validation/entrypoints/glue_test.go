package entrypoints

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// startGlue serves a stand-in for the Glue registry "events", with one version of each
// subject, and points the AWS SDK at it.
func startGlue(t *testing.T, format evctl.Format, schemas map[string]string) {
	var versions []object
	for subject, text := range schemas {
		versions = append(versions, object{
			"SchemaName": subject, "SchemaArn": "arn:aws:glue:eu-west-1:1:schema/events/" + subject,
			"SchemaVersionId": fmt.Sprintf("0f1e2d3c-4b5a-4978-8796-%012d", len(versions)), "VersionNumber": 1, "LatestSchemaVersion": 1,
			"SchemaDefinition": text, "DataFormat": strings.ToUpper(string(format)), "Status": "AVAILABLE",
		})
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := answerGlue(r, versions)
		if answer == nil {
			w.WriteHeader(http.StatusBadRequest)
			answer = object{"__type": "EntityNotFoundException"}
		}
		json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	for name, value := range map[string]string{
		"AWS_ENDPOINT_URL": server.URL, "AWS_ENDPOINT_URL_GLUE": server.URL, "AWS_EC2_METADATA_DISABLED": "true",
		"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": "eu-west-1",
		"AWS_PROFILE": "", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
	} {
		t.Setenv(name, value)
	}
}

func answerGlue(r *http.Request, versions []object) object {
	var request struct {
		SchemaID            struct{ SchemaName string }
		SchemaVersionNumber struct{ VersionNumber int }
		SchemaVersionID     string
	}
	json.NewDecoder(r.Body).Decode(&request)
	operation := strings.TrimPrefix(r.Header.Get("X-Amz-Target"), "AWSGlue.")
	if operation == "ListSchemas" || operation == "GetRegistry" {
		return object{"Schemas": versions}
	}
	for _, v := range versions {
		named := v["SchemaName"] == request.SchemaID.SchemaName && request.SchemaVersionNumber.VersionNumber <= 1
		switch {
		case named && operation == "ListSchemaVersions":
			return object{"Schemas": []object{v}}
		case named || v["SchemaVersionId"] == request.SchemaVersionID:
			return v
		}
	}
	return nil
}
