package kafka

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// acceptLogins answers for a mechanism that kfake lacks. Every login must contain the parts.
func (l *log) acceptLogins(mechanism string, parts ...string) {
	logins := 0
	l.Cleanup(func() {
		if l.Close(); logins == 0 {
			l.Error("the client did not log in")
		}
	})
	l.ControlKey(int16(kmsg.SASLHandshake), func(r kmsg.Request) (kmsg.Response, error, bool) {
		l.KeepControl()
		if got := r.(*kmsg.SASLHandshakeRequest).Mechanism; got != mechanism {
			l.Errorf("got mechanism %s, want %s", got, mechanism)
		}
		return r.ResponseKind(), nil, true
	})
	l.ControlKey(int16(kmsg.SASLAuthenticate), func(r kmsg.Request) (kmsg.Response, error, bool) {
		l.KeepControl()
		logins++
		for _, part := range parts {
			if sent := string(r.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes); !strings.Contains(sent, part) {
				l.Errorf("sent %q, want %q in it", sent, part)
			}
		}
		response := r.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		if mechanism == "AWS_MSK_IAM" {
			response.SASLAuthBytes = []byte(`{"version":"2020_10_22","request-id":"1"}`)
		}
		return response, nil, true
	})
}

func TestLoginFromProperties(t *testing.T) {
	t.Parallel()
	l := newLog(t, kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-512", "me", "secret"))
	const common = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n"
	l.expect("", common+`sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="me" password="secret";`, "0 events")
	l.expect("", common+"sasl.username=me\nsasl.password=secret", "0 events")
}

func TestClientCredentials(t *testing.T) {
	t.Parallel()
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, secret, _ := r.BasicAuth(); secret != "secret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, `{"access_token":"issued"}`)
	}))
	defer issuer.Close()
	l := newLog(t)
	l.produce(l.client())
	l.acceptLogins("OAUTHBEARER", "auth=Bearer issued", "identityPoolId=pool-1")
	properties := "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=" + issuer.URL +
		"\nsasl.jaas.config=a.Module required clientId=me extension_identityPoolId=pool-1 clientSecret="
	l.expect("", properties+"secret;", "1 events")
	l.expect("", properties+"wrong;", "HTTP 401 Unauthorized")
}

func TestMSKIAM(t *testing.T) {
	for name, value := range map[string]string{
		"ACCESS_KEY_ID": "dummy", "SECRET_ACCESS_KEY": "dummy", "SESSION_TOKEN": "session", "REGION": "eu-west-1", "PROFILE": "",
		"EC2_METADATA_DISABLED": "true", "ENDPOINT_URL": "http://127.0.0.1:1", "CONFIG_FILE": os.DevNull, "SHARED_CREDENTIALS_FILE": os.DevNull,
	} {
		t.Setenv("AWS_"+name, value)
	}
	l := newLog(t)
	l.produce(l.client())
	l.acceptLogins("AWS_MSK_IAM", `"kafka-cluster:Connect"`, `"x-amz-credential":"dummy/`, "/eu-west-1/kafka-cluster/aws4_request", `"x-amz-security-token":"session"`)
	l.expect("", "security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM", "1 events")
}
