package access

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	"github.com/evctl/evctl/internal/server/users"
)

// A provider is an issuer on loopback. A key is derived from its name.
type provider struct {
	url      string
	current  atomic.Pointer[oidctest.Server] // nil while it is down
	requests atomic.Int32
}

func keyOf(name string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(fmt.Appendf(nil, "%32s", name))
}

func (p *provider) publish(names ...string) {
	s := &oidctest.Server{}
	for _, name := range names {
		s.PublicKeys = append(s.PublicKeys, oidctest.PublicKey{PublicKey: keyOf(name).Public(), KeyID: name, Algorithm: "EdDSA"})
	}
	s.SetIssuer(p.url)
	p.current.Store(s)
}

// token returns a valid token of the group payments, with some claims replaced.
func (p *provider) token(key, replaced string) string {
	claims := map[string]any{"iss": p.url, "aud": "registry", "sub": "ops", "exp": time.Now().Add(time.Hour).Unix(), "groups": []string{"all", "payments"}}
	_ = json.Unmarshal([]byte("{"+replaced+"}"), &claims)
	maps.DeleteFunc(claims, func(_ string, value any) bool { return value == nil })
	text, _ := json.Marshal(claims)
	return oidctest.SignIDToken(keyOf(key), key, "EdDSA", string(text))
}

func withIssuer(t *testing.T, o Options) (*provider, *Guard) {
	t.Parallel()
	p := &provider{}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.requests.Add(1)
		if s := p.current.Load(); s != nil {
			s.ServeHTTP(w, r)
		} else {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	t.Cleanup(s.Close)
	p.url = s.URL
	o.Users, o.Issuer, o.Audience = usersFile(t), p.url, "registry"
	for name, user := range map[string]users.User{
		"payments": {Claims: map[string]string{"groups": "payments"}, Write: []string{"payment.*"}},
		"bot":      {Claims: map[string]string{"sub": "bot", "verified": "true"}, Write: []string{"bot.*"}},
		"number":   {Claims: map[string]string{"team": "12345678"}, Write: []string{"number"}},
		"scope":    {Claims: map[string]string{"scope": "sr.write"}, Write: []string{"scope"}},
		"nested":   {Claims: map[string]string{"realm_access.roles": "a"}, Write: []string{"nested"}},
		"dotted":   {Claims: map[string]string{"https://example.com/team": "a"}, Write: []string{"dotted"}},
	} {
		if err := users.Add(o.Users, name, user); err != nil {
			t.Fatal(err)
		}
	}
	return p, newGuard(t, o)
}

func post(g *Guard, subject, token string) int {
	return send(g, request("POST", subject, "Authorization", "Bearer "+token)).Code
}

func TestClaims(t *testing.T) {
	var log bytes.Buffer
	p, g := withIssuer(t, Options{Audit: &log})
	p.publish("a")
	for _, c := range []struct {
		subject, claims string
		want            int
	}{
		{"payment.a", ``, 200}, {"payment.a", `"groups":"payments","aud":["x","registry"]`, 200},
		{"order.a", ``, 403}, // the user ops of the file is someone else
		{"payment.a", `"groups":["Payments","payments2"]`, 403}, {"payment.a", `"groups":null,"sub":"payments"`, 403},
		{"bot.a", `"sub":"bot","verified":true`, 200}, {"payment.a", `"sub":"bot","verified":true`, 200}, {"bot.a", `"sub":"bot"`, 403},
		{"number", `"team":12345678`, 200}, {"number", `"team":[1,12345678]`, 200}, {"number", `"team":12345678.5`, 403},
		{"scope", `"scope":"openid sr.write"`, 200}, {"scope", `"scope":"sr.writer"`, 403}, {"payment.a", `"groups":"former payments"`, 403},
		{"nested", `"realm_access":{"roles":["a"]}`, 200}, {"dotted", `"https://example.com/team":"a"`, 200},
		{"payment.a", `"aud":"other"`, 401}, {"payment.a", `"aud":null`, 401}, {"payment.a", `"iss":"https://example.com"`, 401},
		{"payment.a", `"exp":1000`, 401}, {"payment.a", `"exp":null`, 401}, {"payment.a", `"nbf":9000000000`, 401},
	} {
		if got := post(g, c.subject, p.token("a", c.claims)); got != c.want {
			t.Errorf("%s with %s: %d, want %d", c.subject, c.claims, got, c.want)
		}
	}
	parts := strings.Split(p.token("a", ""), ".")
	header := func(algorithm string) string {
		return base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"` + algorithm + `"}`))
	}
	for _, token := range []string{"", "evctl_OLD", header("none") + "." + parts[1] + ".", header("HS256") + "." + parts[1] + "." + parts[2], p.token("b", "")} {
		if got := post(g, "payment.a", token); got != 401 {
			t.Errorf("%q: %d", token, got)
		}
	}
	if w := send(g, request("GET", "a", "Authorization", basic("payments", ""))); w.Code != 401 {
		t.Errorf("a user with claims by its name: %d", w.Code)
	}
	if !strings.Contains(log.String(), `"user":"oidc:bot"`) || strings.Contains(log.String(), parts[1]) {
		t.Errorf("want the subject and no token in the audit log:\n%s", &log)
	}
}

func TestAVerifiedTokenExpires(t *testing.T) {
	p, g := withIssuer(t, Options{})
	p.publish("a")
	expiry := time.Unix(time.Now().Unix()+4, 0)
	token := p.token("a", fmt.Sprintf(`"exp":%d`, expiry.Unix()))
	first := post(g, "payment.a", token)
	time.Sleep(time.Until(expiry.Add(time.Millisecond)))
	if second := post(g, "payment.a", token); first != 200 || second != 401 {
		t.Errorf("%d, then %d", first, second)
	}
}

func TestIssuerRotatesKeysAndFails(t *testing.T) {
	p, g := withIssuer(t, Options{})
	a, b := p.token("a", ""), p.token("b", "")
	expect := func(when, want string) {
		t.Helper()
		if got := fmt.Sprint(post(g, "payment.a", a), post(g, "payment.a", b), post(g, "order.a", token)); got != want {
			t.Errorf("%s: old key, new key and a user's token get %s, want %s", when, got, want)
		}
	}
	expect("down from the start", "503 503 200")
	p.publish("a")
	expect("up", "200 401 200")
	p.current.Store(nil)
	expect("down", "200 503 200")
	p.publish("a", "b")
	expect("with a new key", "200 200 200")
	p.publish("b")
	g.issuer.refresh()
	expect("with the old key withdrawn", "401 200 200")
}

func TestUnknownKeysShareRequests(t *testing.T) {
	p, g := withIssuer(t, Options{})
	p.publish("a")
	start := time.Now()
	var clients sync.WaitGroup
	for i := range 50 {
		clients.Go(func() { post(g, "payment.a", p.token(fmt.Sprint(i), "")) })
	}
	clients.Wait()
	if got, most := p.requests.Load(), 2*(1+int32(time.Since(start)/minKeyAge)); got > most {
		t.Errorf("%d requests to the issuer, want at most %d", got, most)
	}
}

func TestIssuerOptions(t *testing.T) {
	file := usersFile(t)
	for _, o := range []Options{
		{Issuer: "http://example.com", Audience: "a", Users: file}, {Issuer: "example.com", Audience: "a", Users: file},
		{Issuer: "https://a:hunter22@example.com", Audience: "a", Users: file},
		{Issuer: "https://example.com", Users: file}, {Issuer: "https://example.com", Audience: "a"}, {Audience: "a", Users: file},
	} {
		o.Logger = slog.New(slog.DiscardHandler)
		if _, err := New(o); err == nil || strings.Contains(err.Error(), "hunter22") {
			t.Errorf("%+v: %v", o, err)
		}
	}
}
