package main

import (
	"cmp"
	"context"
	"crypto/subtle"
	"encoding/json"
	"log/slog"
	"net/http"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"go.opentelemetry.io/otel/propagation"
)

type tenantKey struct{}

// authenticate admits the bearer tokens of a list such as "token=tenant,token=tenant".
func authenticate(tokens string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for pair := range strings.SplitSeq(tokens, ",") {
			token, tenant, _ := strings.Cut(pair, "=")
			if tenant != "" && subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+token)) == 1 {
				next.ServeHTTP(w, r.WithContext(withTenant(r.Context(), tenant)))
				return
			}
		}
		w.Header().Set("WWW-Authenticate", "Bearer")
		problem(w, http.StatusUnauthorized, "unauthorized", "the bearer token is missing or unknown")
	})
}

func withTenant(ctx context.Context, tenant string) context.Context {
	return context.WithValue(ctx, tenantKey{}, tenant)
}

func tenantOf(r *http.Request) string {
	tenant, _ := r.Context().Value(tenantKey{}).(string)
	return tenant
}

// traceContext adds the request's trace to its context. A malformed header is ignored.
func traceContext(r *http.Request) context.Context {
	return propagation.TraceContext{}.Extract(r.Context(), propagation.HeaderCarrier(r.Header))
}

// list responds with one page. The query's parameters are the tenant, the request's "after" and filter.
func list[T any](w http.ResponseWriter, r *http.Request, pool *pgxpool.Pool, query string, filter any) {
	after, err := strconv.ParseInt(cmp.Or(r.FormValue("after"), "0"), 10, 64)
	if err != nil || !validReference(r.FormValue("reference")) {
		problem(w, http.StatusBadRequest, "invalid_request", "after must be a number, and reference a text of up to 200 bytes")
		return
	}
	rows, _ := pool.Query(r.Context(), query, tenantOf(r), after, filter) // CollectRows returns the error
	items, err := pgx.CollectRows(rows, pgx.RowToStructByPos[T])
	if err != nil {
		fail(w, r, err)
		return
	}
	respond(w, http.StatusOK, map[string]any{"items": items})
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(body)
}

func problem(w http.ResponseWriter, status int, code, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(map[string]any{"title": http.StatusText(status), "status": status, "code": code, "detail": detail})
}

func fail(w http.ResponseWriter, r *http.Request, err error) {
	slog.ErrorContext(r.Context(), "request failed", "route", r.Pattern, "error", err)
	problem(w, http.StatusInternalServerError, "internal_error", "retry the same request")
}
