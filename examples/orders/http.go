package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.opentelemetry.io/otel/propagation"
)

// A handler needs no idempotency key. Its error becomes a 500.
type handler func(http.ResponseWriter, *http.Request) error

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx := propagation.TraceContext{}.Extract(r.Context(), propagation.HeaderCarrier(r.Header))
	if err := h(w, r.WithContext(ctx)); err != nil {
		slog.Error("request failed", "route", r.Pattern, "error", err)
		_ = problem(w, http.StatusInternalServerError, "internal_error") // nothing else can be sent
	}
}

func respond(w http.ResponseWriter, status int, body any) error {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	return json.NewEncoder(w).Encode(body)
}

// problem sends an error in the format of RFC 9457.
func problem(w http.ResponseWriter, status int, code string) error {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	return json.NewEncoder(w).Encode(map[string]any{"title": http.StatusText(status), "status": status, "code": code})
}

// validName reports whether s is 1 to 64 characters of text.
func validName(s string) bool {
	return s != "" && utf8.ValidString(s) && utf8.RuneCountInString(s) <= 64 && !strings.ContainsFunc(s, unicode.IsControl)
}

// tenants maps the digest of a bearer token to its tenant, so a lookup's time reveals no token.
type tenants map[[sha256.Size]byte]string

func parseTenants(list string) (tenants, error) {
	t := tenants{}
	for pair := range strings.SplitSeq(list, ",") {
		token, tenant, _ := strings.Cut(pair, "=")
		if token == "" || tenant == "" {
			return nil, errors.New("API_TOKENS must have the form token=tenant,token=tenant")
		}
		t[sha256.Sum256([]byte(token))] = tenant
	}
	return t, nil
}

// of returns the caller's tenant, or "" if the caller is unknown.
func (t tenants) of(r *http.Request) string {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return t[sha256.Sum256([]byte(token))]
}

func (t tenants) authenticate(next http.Handler) http.Handler {
	return handler(func(w http.ResponseWriter, r *http.Request) error {
		if t.of(r) == "" {
			w.Header().Set("WWW-Authenticate", "Bearer")
			return problem(w, http.StatusUnauthorized, "unauthorized")
		}
		next.ServeHTTP(w, r)
		return nil
	})
}
