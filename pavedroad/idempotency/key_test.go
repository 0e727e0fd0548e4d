package idempotency

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"
)

const sampleKey = "017f22e2-79b0-7cc3-98c4-dc0c0c07398f" // RFC 9562, A.6

func TestParseKey(t *testing.T) {
	k := strings.Repeat("k", 16)
	for value, want := range map[string]string{
		k: k, `"` + k + `"`: k, " " + k + "\t": k, k + k + k + k: k + k + k + k, `"` + k + k + k + k + `"`: k + k + k + k, k + ":a/+=": k + ":a/+=",
		k[1:]: "", `"` + k[1:] + `"`: "", k + k + k + k + "k": "", `"` + k: "", `"`: "", `""`: "",
		k + " k": "", k + "," + k: "", k + "é": "", k + "\x00": "", k + "\xff": "", k + `\`: "",
	} {
		if got, err := parseKey([]string{value}); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", value, got, err, want)
		}
	}
}

func TestKeyTime(t *testing.T) {
	for key, dated := range map[string]bool{
		sampleKey: true, strings.ToUpper(sampleKey): true, sampleKey + ":charge": true, sampleKey[:35]: false,
		strings.Replace(sampleKey, "-7c", "-4c", 1): false, strings.Replace(sampleKey, "-98", "-c8", 1): false, "g" + sampleKey[1:]: false,
	} {
		if at, ok := keyTime(key); ok != dated || ok && !at.Equal(time.Date(2022, 2, 22, 19, 22, 22, 0, time.UTC)) {
			t.Errorf("%s: got %v, %v", key, at, ok)
		}
	}
}

// Stored fingerprints and the keys that vendors have seen outlive a release.
func TestStableDigests(t *testing.T) {
	for got, want := range map[string]string{
		scope{"acme", "POST /orders", sampleKey}.derive("charge"):                                                     "017f22e2-79b0-7471-be47-093cacac0c53",
		scope{"acme", "POST /orders", "an-opaque-key-0001"}.derive("charge"):                                          "0706f3f6-a402-8a62-9ab0-806ddaa033a1",
		hex.EncodeToString(fingerprint(request("/orders?b=2&a=1", "", ""), []byte(`{"b": 1.0, "a": "\u00e9"}`), nil)): "8efe1cdcaf342549fb16bdafa563ba466f40aa99ad8a34f8dd6a21df6ff25c66",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestFingerprint(t *testing.T) {
	for _, c := range []struct {
		contentType, a, b string
		same              bool
	}{
		{"application/json", `{"a":{"y":1,"x":"\u0041"}}`, ` {"a": {"x": "A", "y": 1}}`, true},
		{"Application/Merge-Patch+JSON; charset=utf-8", `{"a":1,"b":2}`, `{"b":2,"a":1}`, true},
		{"application/json", `{"a":"<","at":1}`, `{"a":"<"}`, true},
		{"application/json", `{"a":{"at":1}}`, `{"a":{"at":2}}`, false},
		{"application/json", `[1,2]`, `[2,1]`, false},
		{"application/json", `{"a":1,"a":2}`, `{"a":2}`, false},
		{"application/json", "\"\xff\"", "\"\xfe\"", false},
		{"application/json", `"\ud800"`, `"\ud801"`, false},
		{"application/json", `{} 1`, `{} 2`, false},
		{"application/json", `0.10000000000000000001`, `0.1`, false},
		{"text/plain", `{"a":1}`, `{"a": 1}`, false},
	} {
		r := request("/", "", "")
		r.Header.Set("Content-Type", c.contentType)
		if same := bytes.Equal(fingerprint(r, []byte(c.a), []string{"at"}), fingerprint(r, []byte(c.b), []string{"at"})); same != c.same {
			t.Errorf("%s and %s: same = %v", c.a, c.b, same)
		}
	}

	seen := map[string]bool{}
	record := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { seen[string(fingerprint(r, nil, nil))] = true })
	targets := []string{"/v1/a/b", "/v2/a/b", "/v1/a%2Fb", "/v1/a/b?x=1&x=2", "/v1/a/b?x=2&x=1", "/v1/a/b?x=%zz", "/v1/a/b?x=%yy"}
	for _, target := range targets {
		http.StripPrefix(target[:3], record).ServeHTTP(httptest.NewRecorder(), request(target, "", ""))
	}
	if len(seen) != len(targets) {
		t.Errorf("%d targets have %d fingerprints", len(targets), len(seen))
	}
}

func FuzzParseKey(f *testing.F) {
	f.Add(sampleKey)
	f.Add(`"` + sampleKey + `:charge"`)
	f.Add("an-opaque-key-0001 ")
	f.Fuzz(func(t *testing.T, value string) {
		key, err := parseKey([]string{value})
		if err != nil {
			return
		}
		if again, err := parseKey([]string{`"` + key + `"`}); again != key || len(key) < 16 || len(key) > 64 || !strings.Contains(value, key) {
			t.Fatalf("%q gave %q, and then %q, %v", value, key, again, err)
		}
		s := scope{"tenant", "POST /", key}
		derived, err := parseKey([]string{s.derive("a")})
		minted, _ := keyTime(key)
		if inherited, _ := keyTime(derived); err != nil || derived == s.derive("b") || !inherited.Equal(minted) {
			t.Fatalf("%q derives %q, %v", key, derived, err)
		}
	})
}

// The canonical form is stable, and means to encoding/json what the body means.
func FuzzCanonicalJSON(f *testing.F) {
	f.Add([]byte(`{"b": [1.0, -0, 1e400, "\u00e9<\/"], "a": {"z": null, "at": true}, "at": 1}`))
	f.Add([]byte(`{"a":1,"a":2}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		volatile := []string{"at"}
		canonical := canonicalJSON(body, volatile)
		if again := canonicalJSON(canonical, volatile); !bytes.Equal(again, canonical) {
			t.Fatalf("%q became %q, then %q", body, canonical, again)
		}
		decode := func(text []byte) (value any) {
			d := json.NewDecoder(bytes.NewReader(text))
			d.UseNumber()
			if !json.Valid(text) || d.Decode(&value) != nil {
				return text
			}
			if members, ok := value.(map[string]any); ok {
				delete(members, "at")
			}
			return value
		}
		if !reflect.DeepEqual(decode(body), decode(canonical)) {
			t.Fatalf("%q became %q", body, canonical)
		}
	})
}
