package glue

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// What Glue does when all is well is tested by tests/cli/testdata/glue.txtar.

// answering returns a registry that gets these answers one after another: a
// status, a space and a body.
func answering(t *testing.T, region string, answers ...string) *Registry {
	left := make(chan string, len(answers))
	for _, answer := range answers {
		left <- answer
	}
	close(left)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if signed := r.Header.Get("Authorization"); !strings.Contains(signed, "/eu-west-1/glue/aws4_request") || !strings.Contains(signed, "x-amz-target") {
			t.Errorf("signed as %q", signed)
		}
		status, body, _ := strings.Cut(cmp.Or(<-left, "418"), " ")
		code, _ := strconv.Atoi(status)
		w.WriteHeader(code)
		io.WriteString(w, body)
	}))
	t.Cleanup(server.Close)
	for name, value := range map[string]string{
		"ENDPOINT_URL_GLUE": server.URL, "ACCESS_KEY_ID": "a", "SECRET_ACCESS_KEY": "s", "MAX_ATTEMPTS": "2", "PROFILE": "", "CONFIG_FILE": os.DevNull,
	} {
		t.Setenv("AWS_"+name, value)
	}
	return Open(Config{Name: "events", Region: region})
}

func TestNewestVersion(t *testing.T) {
	const three, missing = `200 {"LatestSchemaVersion":3}`, `400 {"__type":"glue#EntityNotFoundException"}`
	version := func(n int, status, format string) string {
		return fmt.Sprintf(`200 {"SchemaArn":"arn:aws:glue:eu-west-1:1:schema/events/a.b","VersionNumber":%d,"Status":%q,"DataFormat":%q}`, n, status, format)
	}
	for want, answers := range map[string][]string{
		"a.b@1.avsc":                 {three, version(3, "FAILURE", "AVRO"), missing, version(1, "AVAILABLE", "AVRO")},
		"a.b@3.proto":                {`400 {"__type":"ThrottlingException"}`, three, version(3, "AVAILABLE", "PROTOBUF")},
		"a.b: not found":             {missing, `200 {}`},
		"has no registry events":     {missing, missing},
		"AccessDeniedException: not": {`400 {"__type":"AccessDeniedException","Message":"not allowed"}`},
		"status 502":                 {`503`, `502 <html>`},
		"is not valid JSON":          {`200 <html>`},
		"the limit of 100000":        {`200 {"LatestSchemaVersion":4000000000}`},
		`unsupported format "XML"`:   {three, version(3, "AVAILABLE", "XML")},
	} {
		s, err := answering(t, "eu-west-1", answers...).Get(t.Context(), evctl.SchemaRef{Subject: "a.b"})
		got := fmt.Sprint(err)
		if err == nil {
			got = s.File
		}
		if !strings.Contains(got, want) || errors.Is(err, evctl.ErrNotFound) != strings.HasSuffix(want, "not found") {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestARegionNamesNoOtherHost(t *testing.T) {
	if _, err := answering(t, "evil.example/").Versions(t.Context(), "a.b"); err == nil || !strings.Contains(err.Error(), "a region such as eu-west-1") {
		t.Errorf("got %v", err)
	}
}
