package kafka

import (
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func propertiesFile(t *testing.T, text string) Settings {
	file := filepath.Join(t.TempDir(), "client.properties")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return Settings{Properties: file}
}

const javaProperties = `# comment \
security.protocol = SASL_SSL
sasl.mechanism: SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
    username='m\u00e9' \
    password="s3;c=r \\"t";
`

func TestProperties(t *testing.T) {
	for _, test := range []struct {
		text string
		env  map[string]string
		want string
	}{
		{javaProperties, nil, `true scram-sha-512 mé s3;c=r "t {   } map[]`},
		{"\ufeff" + strings.ReplaceAll(javaProperties, "\n", "\r\n"), nil, `true scram-sha-512 mé s3;c=r "t {   } map[]`},
		{javaProperties + "ssl.truststore.location=a.jks", map[string]string{EnvCA: "a.pem", EnvUser: "you", EnvSASL: "PLAIN"}, `true plain you s3;c=r "t {   } map[]`},
		{"security.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\nsasl.username=me\nsasl.password=a\\b=c", nil, `false plain me a\b=c {   } map[]`},
		{"security.protocol=SSL\nsasl.mechanism=PLAIN", nil, "true    {   } map[]"},
		{"security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=https\\://idp.example\n" +
			"sasl.jaas.config=a.B required clientId=me clientSecret='s' scope='a b' extension_logicalCluster='lkc-1' ;", nil,
			"true oauthbearer   {https://idp.example me s a b} map[logicalCluster:lkc-1]"},
		{"security.protocol=SASL_SSL\nsasl.mechanisms=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=https://idp.example\n" +
			"sasl.oauthbearer.client.id=me\nsasl.oauthbearer.client.secret=s\nsasl.oauthbearer.extensions=a=1, b=2", nil,
			"true oauthbearer   {https://idp.example me s } map[a:1 b:2]"},
		{"security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM\nsasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;", nil, "true aws-msk-iam   {   } map[]"},
	} {
		s, err := propertiesFile(t, test.text).resolve(func(name string) string { return test.env[name] })
		if got := fmt.Sprintf("%v %s %s %s %v %v", s.TLS, s.Mechanism, s.User, s.Password.value, s.grant, s.Extensions); err != nil || got != test.want {
			t.Errorf("%s\ngot %s, %v\nwant %s", test.text, got, err, test.want)
		}
	}
}

func TestPropertiesErrors(t *testing.T) {
	const ssl, sasl = "security.protocol=SSL\n", "security.protocol=SASL_SSL\n"
	for text, want := range map[string]string{
		ssl + "ssl.truststore.location=a.jks":                         ":2:1: ssl.truststore.location: evctl reads PEM files, not JKS",
		ssl + "ssl.keystore.location=a.p12\nssl.keystore.type=PKCS12": ":2:1: ssl.keystore.location: evctl reads PEM files",
		ssl + "ssl.certificate.pem=a\nssl.key.pem=ENCRYPTED s3cret":   "the private key is encrypted",
		ssl + "request.timeout.ms=soon":                               "want a number of milliseconds",
		ssl + "config.providers=file\nssl.key.pem=${file:/a:s3cret}":  "config providers are not supported",
		sasl + "sasl.mechanism=GSSAPI":                                ":2:1: sasl.mechanism: want PLAIN",
		sasl + "sasl.jaas.config=a.B required password=\"s3cret":      ":2:1: sasl.jaas.config: want one login module",
		sasl + "sasl.mechanism=PLAIN\nsasl.jaas.config=a.B required;": "requires a user name",
		sasl + "sasl.mechanism=PLAIN\nsasl.jaas.config=s3cret":        "want one login module",
		"sasl.password=s3cret":                                        ":1:1: sasl.password: set security.protocol too",
		"security.protocol=TLS":                                       "want PLAINTEXT, SSL",
		"\xff\xfes\x00":                                               "want a properties file in UTF-8",
	} {
		_, _, err := configure(propertiesFile(t, text), nil)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestInlineCertificates(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	text := strings.TrimSpace(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	for _, lineBreak := range []string{" \\\n  ", `\n`} {
		file := propertiesFile(t, "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.certificates="+strings.ReplaceAll(text, "\n", lineBreak))
		if _, options, err := configure(file, nil); err != nil || len(options) != 1 {
			t.Errorf("%q: got %d options, %v", lineBreak, len(options), err)
		}
	}
}

func FuzzProperties(f *testing.F) {
	f.Add(javaProperties)
	f.Add("a\\\n\\u12\\\nsasl.jaas.config=\\ud83d\\ude00\\")
	f.Fuzz(func(t *testing.T, text string) {
		p, err := parseProperties("f", text)
		if err == nil {
			_, err = p.jaas()
		}
		if err != nil && !strings.HasPrefix(err.Error(), "f:") {
			t.Errorf("the error has no position: %v", err)
		}
	})
}
