package sources

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/config"
)

func TestCheckpointNote(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"LatestSchemaVersion":7,"SchemaCheckpoint":5}`)
	}))
	defer server.Close()
	for name, value := range map[string]string{
		"ENDPOINT_URL_GLUE": server.URL, "ACCESS_KEY_ID": "a", "SECRET_ACCESS_KEY": "s", "EC2_METADATA_DISABLED": "true", "PROFILE": "", "CONFIG_FILE": os.DevNull,
	} {
		t.Setenv("AWS_"+name, value)
	}
	remote, err := OpenRemote(config.Registry{Name: "events", Glue: config.Glue{Region: "eu-west-1"}})
	if err != nil {
		t.Fatal(err)
	}
	for mode, want := range map[string]bool{"FULL_ALL": true, "BACKWARD": false} {
		notes, err := CheckpointNote(t.Context(), remote, "orders", mode)
		if err != nil || strings.Contains(strings.Join(notes, ""), "orders from its checkpoint, version 5") != want {
			t.Errorf("%s: got %q, %v", mode, notes, err)
		}
	}
}
