package confluent

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
)

func oauthConfig(registry, issuer string) Config {
	env := map[string]string{
		"OAUTH_URL": issuer, "OAUTH_CLIENT_ID": "ci", "OAUTH_CLIENT_SECRET": "s3cret", "OAUTH_SCOPE": "a b",
		"LOGICAL_CLUSTER": "lsrc-1", "IDENTITY_POOL": "pool-1",
	}
	return Config{URLs: []string{registry}}.Environment(func(name string) string { return env[strings.TrimPrefix(name, "EVCTL_REGISTRY_")] })
}

func TestOAuth(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		lifetime int
		revoked  string
		want     []string // tokens that two calls send
	}{
		"cached":  {3600, "", []string{"t1", "t1"}},
		"expired": {1, "", []string{"t1", "t2"}},
		"revoked": {3600, "t1", []string{"t1", "t2", "t2"}},
	} {
		var issued atomic.Int64
		issuer := serve(t, func(w http.ResponseWriter, req *http.Request) {
			if id, secret, _ := req.BasicAuth(); id != "ci" || secret != "s3cret" || req.FormValue("grant_type") != "client_credentials" || req.FormValue("scope") != "a b" {
				t.Errorf("%s: got %s, %s, %v", name, id, secret, req.Form)
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"access_token":"t%d","expires_in":%d}`, issued.Add(1), test.lifetime)
		})
		var sent []string
		registry := serve(t, func(w http.ResponseWriter, req *http.Request) {
			token := strings.TrimPrefix(req.Header.Get("Authorization"), "Bearer ")
			sent = append(sent, token)
			if token == test.revoked || req.Header.Get("target-sr-cluster") != "lsrc-1" || req.Header.Get("Confluent-Identity-Pool-Id") != "pool-1" {
				w.WriteHeader(http.StatusUnauthorized)
			}
			io.WriteString(w, `[]`)
		})
		r := open(t, oauthConfig(registry, issuer))
		for range 2 {
			if _, err := r.Subjects(t.Context()); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		if !slices.Equal(sent, test.want) {
			t.Errorf("%s: sent %v, want %v", name, sent, test.want)
		}
	}
}

func TestNoOAuthToken(t *testing.T) {
	t.Parallel()
	for want, response := range map[string]string{
		`401 Unauthorized: "invalid_client"`: `401|{"error":"invalid_client","error_description":"s3cret is wrong"}`,
		"503 Service Unavailable":            `503|s3cret`,
		"has no access token":                `<html>s3cret`,
	} {
		issuer, registry := newFake(t, map[string]string{"POST /token": response}), newFake(t, nil)
		_, err := open(t, oauthConfig(registry.URL, issuer.URL+"/token")).Versions(t.Context(), "orders")
		wantError(t, want, err, "orders", "get an OAuth token from", want)
		if strings.Contains(fmt.Sprint(err), "s3cret") || len(registry.asked) > 0 {
			t.Errorf("got %v after the requests %v", err, registry.asked)
		}
	}
}

func TestErrorsNameTheSubjectAndNoSecret(t *testing.T) {
	t.Parallel()
	for _, status := range []int{401, 403, 404, 409, 422, 500} {
		for _, body := range []string{`{"message":"rejected %s, s3cret"}`, `rejected %s, s3cret`} {
			url := serve(t, func(w http.ResponseWriter, req *http.Request) {
				w.WriteHeader(status)
				fmt.Fprintf(w, body, req.Header.Get("Authorization"))
			})
			for _, c := range []Config{{URLs: []string{url}, User: "me", Password: "s3cret"}, {URLs: []string{url}, Token: "s3cret"}} {
				_, err := open(t, c).Versions(t.Context(), "orders")
				wantError(t, body, err, "orders", strconv.Itoa(status), " ***, ***")
			}
		}
	}
}
