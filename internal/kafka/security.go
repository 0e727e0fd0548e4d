package kafka

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/internal/files/cafile"
	"github.com/evctl/evctl/internal/oauth"
)

// The variables that tell how to reach brokers. Secrets do not stand on a
// command line, where every process sees them.
const (
	EnvTLS       = "EVCTL_KAFKA_TLS"  // on: TLS with the system's authorities; off: none
	EnvCA        = "EVCTL_KAFKA_CA"   // TLS with the authorities of this PEM file
	EnvCert      = "EVCTL_KAFKA_CERT" // PEM file of the client's certificate, with EnvKey
	EnvKey       = "EVCTL_KAFKA_KEY"
	EnvSASL      = "EVCTL_KAFKA_SASL" // one of Mechanisms
	EnvUser      = "EVCTL_KAFKA_USER"
	EnvPassword  = "EVCTL_KAFKA_PASSWORD"
	EnvToken     = "EVCTL_KAFKA_TOKEN" // of oauthbearer
	EnvTokenFile = "EVCTL_KAFKA_TOKEN_FILE"

	EnvProperties = "EVCTL_KAFKA_PROPERTIES" // a client.properties file

	// The client credentials grant of oauthbearer.
	EnvOAuthURL          = "EVCTL_KAFKA_OAUTH_URL"
	EnvOAuthClientID     = "EVCTL_KAFKA_OAUTH_CLIENT_ID"
	EnvOAuthClientSecret = "EVCTL_KAFKA_OAUTH_CLIENT_SECRET"
	EnvOAuthScope        = "EVCTL_KAFKA_OAUTH_SCOPE"
)

// Settings say how to reach brokers. The zero value speaks plain text to whoever
// listens.
type Settings struct {
	TLS           bool   // with the system's authorities; files speak TLS, too
	CA, Cert, Key string // PEM files

	Mechanism  string // of SASL; empty is none
	User       string
	Password   Secret
	Token      Secret            // of oauthbearer
	Extensions map[string]string // of oauthbearer

	Properties string        // a client.properties file, for what is set nowhere else
	Timeout    time.Duration // how long a broker may send nothing; 30 seconds if zero

	caPEM, certPEM, keyPEM string // in place of files
	grant                  oauth.Config
	awsProfile             string
}

// A Secret is read anew for each login: one that is renewed counts from the next.
type Secret struct {
	Env, File string // one of them
	value     string // from client.properties
}

// maxFile bounds a file with a secret or with properties, in bytes.
const maxFile = 1 << 16

func readFile(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if len(text) > maxFile {
		return "", fmt.Errorf("%s: size exceeds the limit of %d bytes", name, maxFile)
	}
	return string(text), err
}

// read returns the secret without the line break at its end.
func (s Secret) read(environ func(string) string) (string, error) {
	switch {
	case s.value != "":
		return s.value, nil
	case s.File != "":
		text, err := readFile(s.File)
		if text = strings.TrimRight(text, "\r\n"); err == nil && text == "" {
			err = fmt.Errorf("%s is empty", s.File)
		}
		return text, err
	case environ(s.Env) == "":
		return "", fmt.Errorf("environment variable %s is not set", s.Env)
	}
	return environ(s.Env), nil
}

// resolve merges the environment, the settings and the properties file, in that order
// of precedence.
func (s Settings) resolve(environ func(string) string) (Settings, error) {
	for name, field := range map[string]*string{
		EnvCA: &s.CA, EnvCert: &s.Cert, EnvKey: &s.Key, EnvSASL: &s.Mechanism, EnvUser: &s.User, EnvProperties: &s.Properties,
		EnvOAuthURL: &s.grant.URL, EnvOAuthClientID: &s.grant.ClientID, EnvOAuthClientSecret: &s.grant.ClientSecret, EnvOAuthScope: &s.grant.Scope,
	} {
		*field = cmp.Or(environ(name), *field)
	}
	if environ(EnvPassword) != "" {
		s.Password = Secret{Env: EnvPassword}
	}
	switch {
	case environ(EnvTokenFile) != "":
		s.Token = Secret{File: environ(EnvTokenFile)}
	case environ(EnvToken) != "":
		s.Token = Secret{Env: EnvToken}
	case s.grant.URL != "":
		s.Token = Secret{}
	}
	if s.Mechanism != "" && !slices.Contains(Mechanisms(), canonical(s.Mechanism)) {
		return s, fmt.Errorf("SASL mechanism %q: want one of %s", s.Mechanism, strings.Join(Mechanisms(), ", "))
	}
	s, err := s.withProperties()
	if err != nil {
		return s, err
	}
	s.Mechanism, s.Password, s.Timeout = canonical(s.Mechanism), cmp.Or(s.Password, Secret{Env: EnvPassword}), cmp.Or(s.Timeout, defaultTimeout)
	switch on := environ(EnvTLS); strings.ToLower(on) {
	case "":
		s.TLS = s.TLS || s.CA != "" || s.Cert != "" || s.Key != "" || s.Mechanism == MSKIAM
	case "on", "off":
		s.TLS = strings.EqualFold(on, "on")
	default:
		return s, fmt.Errorf("%s is %q: want on or off", EnvTLS, on)
	}
	return s, nil
}

// security returns the client options of resolved settings.
func (s Settings) security(environ func(string) string) ([]kgo.Opt, error) {
	var options []kgo.Opt
	if s.TLS {
		config, err := s.transport()
		if err != nil {
			return nil, err
		}
		options = append(options, kgo.DialTLSConfig(config))
	}
	if s.Mechanism != "" {
		mechanism, err := s.mechanism(environ)
		if err != nil {
			return nil, fmt.Errorf("SASL %s: %w", s.Mechanism, err)
		}
		options = append(options, kgo.SASL(mechanism))
	}
	return options, nil
}

func (s Settings) transport() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if s.CA+s.caPEM != "" {
		pem, err := readPEM(s.CA, s.caPEM)
		if err != nil {
			return nil, fmt.Errorf("read Kafka CA file: %w", err)
		}
		config.RootCAs, err = cafile.Parse(cmp.Or(s.CA, s.Properties), pem, cafile.FileOnly)
		if err != nil {
			return nil, fmt.Errorf("read Kafka CA file: %w", err)
		}
	}
	if (s.Cert+s.certPEM == "") != (s.Key+s.keyPEM == "") {
		return nil, errors.New("the Kafka client certificate and key must be set together")
	}
	if s.Cert+s.certPEM != "" {
		pair, err := s.keyPair()
		if err != nil {
			return nil, fmt.Errorf("read Kafka client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

func (s Settings) keyPair() (tls.Certificate, error) {
	cert, certErr := readPEM(s.Cert, s.certPEM)
	key, keyErr := readPEM(s.Key, s.keyPEM)
	if err := cmp.Or(certErr, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	if strings.Contains(string(key), "ENCRYPTED") {
		return tls.Certificate{}, errors.New("the private key is encrypted: decrypt it with openssl pkey, and set " + EnvCert + " and " + EnvKey)
	}
	return tls.X509KeyPair(cert, key)
}

// readPEM returns a file's content, or else inline text, whose line breaks a properties
// file may have dropped.
func readPEM(file, inline string) ([]byte, error) {
	if file != "" {
		return os.ReadFile(file)
	}
	pemMarker := regexp.MustCompile(`-----(?:BEGIN|END) [A-Z0-9 ]+-----`)
	return []byte(pemMarker.ReplaceAllString(inline, "\n$0\n")), nil
}
