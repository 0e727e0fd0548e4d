package kafka

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/oauth"
)

// withProperties fills the settings that are still unset from the client.properties
// file, by the keys of the Java client and of librdkafka. Other keys are ignored.
func (s Settings) withProperties() (Settings, error) {
	if s.Properties == "" {
		return s, nil
	}
	text, err := readFile(s.Properties)
	if err != nil {
		return s, err
	}
	p, err := parseProperties(s.Properties, text)
	if err != nil {
		return s, err
	}
	keys := slices.Sorted(maps.Keys(p.entries))
	for _, key := range keys {
		if !strings.HasPrefix(key, "sasl.") && !strings.HasPrefix(key, "ssl.") {
			continue
		}
		if p.get("security.protocol") == "" { // Kafka would ignore the key and use plain text
			return s, p.errorAt(key, "set security.protocol too, such as SASL_SSL")
		}
		if p.get("config.providers") != "" && strings.Contains(p.get(key), "${") {
			return s, p.errorAt(key, "config providers are not supported: remove the key, and set the value in EVCTL_KAFKA_…")
		}
	}
	if text := p.get("request.timeout.ms"); text != "" && s.Timeout == 0 {
		millis, err := strconv.ParseInt(text, 10, 32)
		if err != nil || millis < 100 {
			return s, p.errorAt("request.timeout.ms", "want a number of milliseconds, at least 100")
		}
		s.Timeout = time.Duration(millis) * time.Millisecond
	}
	switch strings.ToUpper(p.get("security.protocol")) {
	case "", "PLAINTEXT":
	case "SSL":
		err = s.tlsFrom(p)
	case "SASL_PLAINTEXT":
		err = s.saslFrom(p)
	case "SASL_SSL":
		err = cmp.Or(s.tlsFrom(p), s.saslFrom(p))
	default:
		err = p.errorAt("security.protocol", "want PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
	}
	return s, err
}

func (s *Settings) tlsFrom(p properties) error {
	s.TLS = true
	// Java's stores are JKS unless their type says otherwise.
	requirePEM := func(store, remedy string) error {
		if kind := strings.ToUpper(cmp.Or(p.get(store+".type"), "JKS")); kind != "PEM" && p.get(store+".location") != "" {
			return p.errorAt(store+".location", "evctl reads PEM files, not JKS or PKCS12 stores: %s", remedy)
		}
		return nil
	}
	if s.CA == "" {
		s.CA, s.caPEM = p.get("ssl.ca.location", "ssl.truststore.location"), p.get("ssl.ca.pem", "ssl.truststore.certificates")
		if s.CA == "probe" { // librdkafka's name for the system's authorities
			s.CA = ""
		}
		if err := requirePEM("ssl.truststore", "export the certificates with keytool -list -rfc, and set "+EnvCA); err != nil && p.get("ssl.ca.location") == "" {
			return err
		}
	}
	if s.Cert != "" || s.Key != "" {
		return nil
	}
	s.Cert, s.certPEM = p.get("ssl.certificate.location", "ssl.keystore.location"), p.get("ssl.certificate.pem", "ssl.keystore.certificate.chain")
	s.Key, s.keyPEM = p.get("ssl.key.location", "ssl.keystore.location"), p.get("ssl.key.pem", "ssl.keystore.key")
	if p.get("ssl.key.location") != "" {
		return nil
	}
	return requirePEM("ssl.keystore", "convert the store with keytool -importkeystore and openssl pkcs12 -nodes, and set "+EnvCert+" and "+EnvKey)
}

func (s *Settings) saslFrom(p properties) error {
	jaas, err := p.jaas()
	if err != nil {
		return err
	}
	if s.Mechanism == "" {
		key := "sasl.mechanism"
		if p.get("sasl.mechanisms") != "" {
			key += "s"
		}
		s.Mechanism = canonical(p.get(key))
		if strings.HasPrefix(p.get("sasl.login.callback.handler.class"), "software.amazon.msk.") {
			s.Mechanism = MSKIAM // the same listener accepts both forms of IAM
		}
		if !slices.Contains(Mechanisms(), s.Mechanism) {
			return p.errorAt(key, "want PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or AWS_MSK_IAM; GSSAPI, the default, is not supported")
		}
	}
	if jaas["awsRoleArn"] != "" || jaas["tokenauth"] == "true" {
		return p.errorAt("sasl.jaas.config", "awsRoleArn and tokenauth are not supported; to assume a role, set role_arn in an AWS profile")
	}
	s.User = cmp.Or(s.User, jaas["username"], p.entries["sasl.username"].raw)
	s.Password = cmp.Or(s.Password, Secret{value: cmp.Or(jaas["password"], p.entries["sasl.password"].raw)})
	s.awsProfile = jaas["awsProfileName"]

	endpoint := cmp.Or(p.get("sasl.oauthbearer.token.endpoint.url"), jaas["oauth.token.endpoint.uri"])
	if file, ok := strings.CutPrefix(endpoint, "file:"); ok {
		s.Token, endpoint = cmp.Or(s.Token, Secret{File: strings.TrimPrefix(file, "//")}), ""
	}
	s.grant = oauth.Config{
		URL:          cmp.Or(s.grant.URL, endpoint),
		ClientID:     cmp.Or(s.grant.ClientID, p.get("sasl.oauthbearer.client.id", "sasl.oauthbearer.client.credentials.client.id"), jaas["clientId"], jaas["oauth.client.id"]),
		ClientSecret: cmp.Or(s.grant.ClientSecret, p.entries["sasl.oauthbearer.client.secret"].raw, p.get("sasl.oauthbearer.client.credentials.client.secret"), jaas["clientSecret"], jaas["oauth.client.secret"]),
		Scope:        cmp.Or(s.grant.Scope, p.get("sasl.oauthbearer.scope"), jaas["scope"], jaas["oauth.scope"]),
	}
	extensions := map[string]string{}
	for pair := range strings.SplitSeq(p.get("sasl.oauthbearer.extensions"), ",") {
		if name, value, ok := strings.Cut(strings.TrimSpace(pair), "="); ok {
			extensions[name] = value
		}
	}
	for option, value := range jaas {
		if name, ok := strings.CutPrefix(option, "extension_"); ok {
			extensions[name] = value
		}
	}
	maps.Copy(extensions, s.Extensions)
	s.Extensions = extensions
	return nil
}
