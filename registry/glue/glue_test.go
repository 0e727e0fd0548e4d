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
	"time"

	"github.com/aws/aws-sdk-go-v2/aws/retry"

	"github.com/evctl/evctl"
)

// What Glue does when all is well is tested by tests/gate/cli/testdata/glue.txtar.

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
		if status == "cut" {
			w.Header().Set("Content-Length", "100")
			return
		}
		code, _ := strconv.Atoi(status)
		w.WriteHeader(code)
		io.WriteString(w, body)
	}))
	t.Cleanup(server.Close)
	for name, value := range map[string]string{
		"ENDPOINT_URL_GLUE": server.URL, "ACCESS_KEY_ID": "a", "SECRET_ACCESS_KEY": "s", "SESSION_TOKEN": "s3ssion", "EC2_METADATA_DISABLED": "true",
		"MAX_ATTEMPTS": "2", "PROFILE": "", "CONFIG_FILE": os.DevNull,
	} {
		t.Setenv("AWS_"+name, value)
	}
	r := Open(Config{Name: "events", Region: region})
	if c, err := r.client(); err == nil {
		c.retryer = retry.AddWithMaxBackoffDelay(c.retryer, time.Millisecond)
	}
	return r
}

func TestNewestVersion(t *testing.T) {
	const three, missing = `200 {"LatestSchemaVersion":3}`, `400 {"__type":"glue#EntityNotFoundException"}`
	const denied = `400 {"__type":"AccessDeniedException"}`
	const listed = `200 {"Schemas":[{"VersionNumber":3,"Status":"AVAILABLE"}]}`
	version := func(n int, status, format string) string {
		return fmt.Sprintf(`200 {"SchemaArn":"arn:aws:glue:eu-west-1:1:schema/events/a.b","VersionNumber":%d,"Status":%q,"DataFormat":%q}`, n, status, format)
	}
	for want, answers := range map[string][]string{
		"a.b@1.avsc":                        {three, denied, version(3, "FAILURE", "AVRO"), missing, version(1, "AVAILABLE", "AVRO")},
		"a.b@3.proto":                       {`400 {"__type":"ThrottlingException"}`, three, listed, version(3, "AVAILABLE", "PROTOBUF")},
		"a.b: not found":                    {missing, `200 {}`},
		"has no registry events":            {missing, missing},
		"AccessDeniedException: not":        {`400 {"__type":"AccessDeniedException","Message":"not allowed"}`},
		"status 502":                        {`503`, `502 <html>`},
		"is not valid JSON":                 {`200 <html>`},
		"the limit of 100000":               {`200 {"LatestSchemaVersion":4000000000}`},
		`unsupported format "XML"`:          {three, listed, version(3, "AVAILABLE", "XML")},
		"GetSchema of a.b: status 401":      {`401 <html>`},
		"security-token:***":                {`403 {"__type":"InvalidSignatureException","message":"x-amz-security-token:s3ssion"}`},
		"of a.b: the connection was closed": {"cut", "cut"},
		"the pages do not end":              {three, `200 {"NextToken":"a"}`, `200 {"NextToken":"a"}`},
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

// Any call beyond the listed responses fails, so two versions cost five calls.
func TestOnlyListedVersionsAreRead(t *testing.T) {
	const summary = `200 {"LatestSchemaVersion":903,"SchemaCheckpoint":903}`
	const version = `200 {"SchemaArn":"arn:aws:glue:eu-west-1:1:schema/events/a","Status":"AVAILABLE","DataFormat":"AVRO"}`
	r := answering(t, "eu-west-1", summary,
		`200 {"Schemas":[{"VersionNumber":903,"Status":"AVAILABLE"},{"VersionNumber":902,"Status":"FAILURE"}],"NextToken":"a"}`,
		`200 {"Schemas":[{"VersionNumber":1,"Status":"AVAILABLE"}]}`, version, version, summary)
	if versions, err := r.Versions(t.Context(), "a"); err != nil || len(versions) != 2 {
		t.Errorf("got %v, %v", versions, err)
	}
	if checkpoint, err := r.Checkpoint(t.Context(), "a"); err != nil || checkpoint != 903 {
		t.Errorf("got checkpoint %d, %v", checkpoint, err)
	}
}

func TestRemoteSubjects(t *testing.T) {
	r := answering(t, "eu-west-1", `200 {"Schemas":[{"SchemaName":"b"},{"SchemaName":"c","SchemaStatus":"DELETING"}],"NextToken":"a"}`,
		`200 {"Schemas":[{"SchemaName":"a"}]}`, `400 {"__type":"EntityNotFoundException"}`)
	if names, err := r.RemoteSubjects(t.Context()); err != nil || strings.Join(names, " ") != "a b" {
		t.Errorf("got %v, %v", names, err)
	}
	if _, err := r.RemoteSubjects(t.Context()); err == nil || !strings.Contains(err.Error(), "has no registry events") {
		t.Errorf("got %v", err)
	}
}
