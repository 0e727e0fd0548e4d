package serve

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/app/tlsfiles"
	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/registry/server"
)

func TestOnlyLoopbackIsOpenByDefault(t *testing.T) {
	users, ca := server.Options{Users: "users.yaml"}, tlsfiles.Files{ClientCA: "ca.pem"}
	for _, c := range []struct {
		Options
		ok bool
	}{
		{Options{Listen: "127.0.0.1:0"}, true}, {Options{Listen: "[::1]:0"}, true},
		{Options{Listen: ""}, false}, {Options{Listen: ":8081"}, false}, {Options{Listen: "0.0.0.0:8081"}, false}, {Options{Listen: "[::]:8081"}, false},
		{Options{Listen: "8081"}, false}, {Options{Listen: ":8081", TLS: tlsfiles.Files{Certificate: "c", Key: "k"}}, false},
		{Options{Listen: ":8081", NoAuth: true}, true}, {Options{Listen: ":8081", Server: users}, true}, {Options{Listen: ":8081", TLS: ca}, true},
		{Options{Listen: ":8081", Server: users, NoAuth: true}, false},
	} {
		if _, err := c.address("write"); (err == nil) != c.ok {
			t.Errorf("%+v: %v", c.Options, err)
		}
	}
}

// start runs a server on loopback. stop returns the result of Run.
func start(t *testing.T, o Options) (url string, stop func() error) {
	ctx, cancel := context.WithCancel(context.Background())
	ready, done := make(chan string, 1), make(chan error, 1)
	o.Listen, o.Server.Store, o.Stderr, o.Ready = loopback.Addr(t), t.TempDir(), io.Discard, func(url string) { ready <- url }
	go func() { done <- Run(ctx, o) }()
	stop = sync.OnceValue(func() error { cancel(); return <-done })
	select {
	case url = <-ready:
	case err := <-done:
		t.Fatal(err)
	}
	t.Cleanup(func() { stop() })
	return url, stop
}

func TestStopCompletesARequest(t *testing.T) {
	url, stop := start(t, Options{})
	address := strings.TrimPrefix(url, "http://")
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	const body = `{"schema": "\"int\""}`
	fmt.Fprintf(conn, "POST /subjects/a/versions HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n", len(body))
	answers := bufio.NewReader(conn)
	if response, err := http.ReadResponse(answers, nil); err != nil || response.StatusCode != http.StatusContinue {
		t.Fatal(response, err)
	}
	go stop()
	for {
		other, err := net.Dial("tcp", address)
		if err != nil {
			break
		}
		other.Close()
		time.Sleep(time.Millisecond)
	}
	io.WriteString(conn, body)
	if response, err := http.ReadResponse(answers, nil); err != nil || response.StatusCode != http.StatusOK || stop() != nil {
		t.Fatal(response, err, stop())
	}
}

// certificate writes a self-signed certificate for 127.0.0.1 and its key to one file.
func certificate(t *testing.T, name string) (string, tls.Certificate) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{{127, 0, 0, 1}}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := x509.MarshalPKCS8PrivateKey(private)
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	file := filepath.Join(t.TempDir(), "cert.pem")
	pair, err := tls.X509KeyPair(text, text)
	if err != nil || os.WriteFile(file, text, 0o600) != nil {
		t.Fatal(err)
	}
	return file, pair
}

func TestMutualTLS(t *testing.T) {
	serverFile, serverPair := certificate(t, "registry")
	clientFile, clientPair := certificate(t, "billing")
	_, strangerPair := certificate(t, "billing")
	users := filepath.Join(t.TempDir(), "users.yaml")
	if token, err := AddUser(users, NewUser{Name: "billing", Write: []string{"billing.*"}, Certificate: true}); err != nil || token != "" {
		t.Fatal(token, err)
	}
	url, _ := start(t, Options{Server: server.Options{Users: users}, TLS: tlsfiles.Files{Certificate: serverFile, Key: serverFile, ClientCA: clientFile}})
	roots := x509.NewCertPool()
	roots.AddCert(serverPair.Leaf)
	register := func(subject string, pairs ...tls.Certificate) int {
		client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: pairs}, DisableKeepAlives: true}}
		response, err := client.Post(url+"/subjects/"+subject+"/versions", "application/json", strings.NewReader(`{"schema": "\"int\""}`))
		if err != nil {
			return 0
		}
		response.Body.Close()
		return response.StatusCode
	}
	got := fmt.Sprint(register("billing.a", clientPair), register("order.a", clientPair), register("billing.a"), register("billing.a", strangerPair))
	if got != "200 403 403 0" {
		t.Errorf("own subject, other subject, no certificate, unknown CA: %s", got)
	}
}

// status gets a URL on a new connection; 0 means that the handshake failed.
func status(config *tls.Config, url, token string) int {
	config.InsecureSkipVerify = true
	request, _ := http.NewRequest("GET", url, nil)
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := (&http.Transport{TLSClientConfig: config, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return 0
	}
	response.Body.Close()
	return response.StatusCode
}

func TestOnlyProbesNeedNoCertificate(t *testing.T) {
	file, _ := certificate(t, "registry")
	users := filepath.Join(t.TempDir(), "users.yaml")
	token, err := AddUser(users, NewUser{Name: "ops", Admin: []string{"*"}})
	if err != nil {
		t.Fatal(err)
	}
	for _, users := range []string{"", users} {
		url, _ := start(t, Options{Server: server.Options{Users: users}, TLS: tlsfiles.Files{Certificate: file, Key: file, ClientCA: file}})
		for path, want := range map[string]int{"/healthz": 200, "/readyz": 200, "/": 403, "/subjects": 403, "/metrics": 403, "/ui/": 403, "/healthz/../subjects": 403} {
			if got := status(&tls.Config{}, url+path, token); got != want {
				t.Errorf("%s with the users %q: %d, want %d", path, users, got, want)
			}
		}
	}
}

func TestNewClientCANeedsNoRestart(t *testing.T) {
	file, _ := certificate(t, "registry")
	ca, oldPair := certificate(t, "client")
	renewed, newPair := certificate(t, "client")
	url, _ := start(t, Options{TLS: tlsfiles.Files{Certificate: file, Key: file, ClientCA: ca}})
	resuming := &tls.Config{Certificates: []tls.Certificate{oldPair}, ClientSessionCache: tls.NewLRUClientSessionCache(1)}
	both := func() string {
		return fmt.Sprint(status(resuming, url+"/subjects", ""), status(&tls.Config{Certificates: []tls.Certificate{newPair}}, url+"/subjects", ""))
	}
	if err := os.WriteFile(ca, nil, 0o600); err != nil || both() != "200 0" {
		t.Errorf("during the renewal: %s, %v", both(), err)
	}
	if err := os.Rename(renewed, ca); err != nil || both() != "0 200" {
		t.Errorf("after the renewal: %s, %v", both(), err)
	}
}

func TestPasswordIsOneLine(t *testing.T) {
	for text, want := range map[string]string{
		"pass word\n": "pass word", "\ufeffpass word\r\n": "pass word", "": "", "short\n": "", "two lines\nof text": "", "p\x00a\x00s\x00s\x00": "", strings.Repeat("x", 9000): "",
	} {
		if got, err := readPassword(strings.NewReader(text)); got != want || (err != nil) != (want == "") {
			t.Errorf("%.20q: %q, %v", text, got, err)
		}
	}
}

func TestRenewedCertificateNeedsNoRestart(t *testing.T) {
	file, _ := certificate(t, "first")
	renewed, _ := certificate(t, "second")
	url, _ := start(t, Options{TLS: tlsfiles.Files{Certificate: file, Key: file}})
	served := func() string {
		conn, err := tls.Dial("tcp", strings.TrimPrefix(url, "https://"), &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		return conn.ConnectionState().PeerCertificates[0].Subject.CommonName
	}
	if err := os.WriteFile(file, []byte("half written"), 0o600); err != nil || served() != "first" {
		t.Errorf("during the renewal: %s, %v", served(), err)
	}
	if err := os.Rename(renewed, file); err != nil || served() != "second" {
		t.Errorf("after the renewal: %s, %v", served(), err)
	}
}
