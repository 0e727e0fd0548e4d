package inbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	defaultPage, maxPage = 100, 1000
	maxWhy               = 2000            // bytes
	changeTimeout        = 5 * time.Minute // of a replay, a force or a discard, with the events behind it
)

// An Administered is a [Consumer] with any type of transaction.
type Administered interface {
	name() string
	schema() string
	wants(*record) bool
	list(ctx context.Context, withRecord bool, condition string, args ...any) ([]DeadLetter, error)
	replay(ctx context.Context, id int64) error
	force(ctx context.Context, id int64) error
	discard(ctx context.Context, id int64, who, why string, withCopies bool) ([]*letter, error)
	discards(ctx context.Context, after int64, limit int) ([]letter, error)
}

func (c *Consumer[Tx]) name() string   { return c.options.Name }
func (c *Consumer[Tx]) schema() string { return c.db.Schema() }

func (c *Consumer[Tx]) replay(ctx context.Context, id int64) error { return c.Replay(ctx, id) }
func (c *Consumer[Tx]) force(ctx context.Context, id int64) error  { return c.Force(ctx, id) }

// Admin returns the API that "evctl dead-letters" calls. It shows the bytes of events and changes
// data, so mount it behind the service's authentication. It works under any path that ends in a slash:
//
//	mux.Handle("/v1/admin/dead-letters/", authenticate(inbox.Admin(operatorOf, consumer)))
//
// operator returns the authenticated name that a discard records. A request for which it returns
// "" gets 401, and one that a browser sends from another site gets 403. Admin panics without an
// operator or a consumer.
//
// Consumers of one Name must share their tables, so each shard or tenant needs an Admin of its own.
// Admin panics if their schemas differ, but cannot tell databases apart.
//
// See https://github.com/evctl/evctl/blob/main/docs/operations/dead-letters.md.
//
// The routes are relative to the mount point, and each takes ?consumer=NAME:
//
//   - GET /?status=OPEN&limit=100&after= answers {consumers, items, next}. status is OPEN, DISCARDED or
//     one status. limit is at most 1000, and after is the next of the previous page.
//   - GET /{id} answers the dead letter with its record in base64, or with its discard.
//   - POST /{id}/replay and POST /{id}/force answer {result, dead_letter, held_up_by}. held_up_by is the
//     dead letter for which the aggregate waits now.
//   - POST /{id}/discard takes {"why": "…"} and answers likewise. result is discarded or
//     already_discarded, and copies has the records that were discarded too.
//
// An error is application/problem+json with a code: invalid_request or consumer_required (400),
// unauthenticated (401), cross_site (403), not_found or no_route (404), method_not_allowed (405),
// not_applied or discarded (409), or failed (503).
//
// Two operators may act at once: an event is applied or discarded once, and the slower operator is told
// which. If the caller goes away, the API finishes its request for up to 5 minutes.
//
// A discard through the API also discards the waiting records with the same event id, epoch and version.
// [Consumer.Discard] instead takes such a copy for a repair, and applies it. A copy that arrives after
// the discard is stale, unless the order is AnyOrder or its version is still missing. A discard yields
// no quarantine entry if the entry could remove an applied event, as for a forked or malformed record,
// or one with the id of another event.
func Admin(operator func(*http.Request) string, consumers ...Administered) http.Handler {
	if operator == nil || len(consumers) == 0 {
		panic("inbox: Admin needs a function that names the operator, and a consumer")
	}
	a := &admin{operator: operator, consumers: map[string][]Administered{}}
	for _, c := range consumers {
		a.consumers[c.name()] = append(a.consumers[c.name()], c)
		if c.schema() != a.consumers[c.name()][0].schema() {
			panic("inbox: Admin has Consumers named " + c.name() + " in different schemas; mount an Admin for each schema")
		}
		a.names = append(a.names, c.name())
	}
	slices.Sort(a.names)
	a.names = slices.Compact(a.names)
	return a
}

type admin struct {
	operator  func(*http.Request) string
	consumers map[string][]Administered // Consumers of one name share their dead letters
	names     []string
	crossSite http.CrossOriginProtection
}

// A problem is an answer in the form of RFC 9457.
type problem struct {
	Status int    `json:"status"`
	Title  string `json:"title"`
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

func (p *problem) Error() string { return p.Detail }

func refuse(status int, code, format string, args ...any) *problem {
	return &problem{status, http.StatusText(status), code, fmt.Sprintf(format, args...)}
}

func badRequest(format string, args ...any) error {
	return refuse(http.StatusBadRequest, "invalid_request", format, args...)
}

func (a *admin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Content-Type", "application/json")
	body, err := a.answer(w.Header(), r)
	if err != nil {
		p, ok := errors.AsType[*problem](err)
		switch {
		case ok:
		case errors.Is(err, ErrNotApplied):
			p = refuse(http.StatusConflict, "not_applied", "%v", err)
		default:
			p = refuse(http.StatusServiceUnavailable, "failed", "%v", err)
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(p.Status)
		body = p
	}
	json.NewEncoder(w).Encode(body) // fails only if the client has gone
}

// answer reads the path from its end, so the prefix may be any.
func (a *admin) answer(header http.Header, r *http.Request) (any, error) {
	asWrite := *r // the check allows every GET, whose answer a service with CORS would let the other site read
	asWrite.Method = http.MethodPost
	if a.crossSite.Check(&asWrite) != nil {
		return nil, refuse(http.StatusForbidden, "cross_site", "the request comes from another site in a browser")
	}
	who := a.operator(r)
	if who == "" {
		return nil, refuse(http.StatusUnauthorized, "unauthenticated", "the request has no authenticated operator")
	}
	segments := strings.Split("/"+r.URL.Path, "/")
	target, action, method := segments[len(segments)-1], "", http.MethodGet
	if target == "replay" || target == "force" || target == "discard" {
		target, action, method = segments[len(segments)-2], target, http.MethodPost
	}
	if r.Method != method {
		header.Set("Allow", method)
		return nil, refuse(http.StatusMethodNotAllowed, "method_not_allowed", "want %s", method)
	}
	names := a.names
	if name := r.URL.Query().Get("consumer"); a.consumers[name] != nil {
		names = []string{name}
	} else if name != "" {
		return nil, badRequest("no consumer is named %q; the service has %s", name, strings.Join(a.names, ", "))
	}
	if action == "" && (target == "" || target == "dead-letters") {
		return a.page(r, names)
	}
	id, err := strconv.ParseInt(target, 10, 64)
	switch {
	case err != nil || id < 1:
		return nil, refuse(http.StatusNotFound, "no_route", "%q is not the id of a dead letter; the path of the list ends in a slash", target)
	case len(names) > 1: // in two databases, one id is two dead letters
		return nil, refuse(http.StatusBadRequest, "consumer_required", "name the consumer: %s", strings.Join(names, " or "))
	case action == "":
		return find(r.Context(), a.consumers[names[0]][0], id)
	}
	var why string
	if action == "discard" {
		if why, err = readWhy(r); err != nil {
			return nil, err
		}
	}
	// A change goes on when the client is interrupted, so that it leaves no queue half drained.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), changeTimeout)
	defer cancel()
	return change(ctx, a.consumers[names[0]], id, action, who, why)
}

func readWhy(r *http.Request) (string, error) {
	var body struct{ Why string }
	err := json.NewDecoder(io.LimitReader(r.Body, 8*maxWhy)).Decode(&body)
	if why := strings.TrimSpace(body.Why); err == nil && why != "" && len(why) <= maxWhy {
		return why, nil
	}
	return "", badRequest(`a discard needs the body {"why": TEXT}, with a text of 1 to %d bytes`, maxWhy)
}

// A page lists dead letters by consumer, then by id.
type page struct {
	Consumers []string `json:"consumers"`
	Items     []letter `json:"items"`
	Next      string   `json:"next,omitzero"` // the parameter after of the next page: ID:CONSUMER
}

func (a *admin) page(r *http.Request, names []string) (*page, error) {
	query, p := r.URL.Query(), &page{Consumers: names, Items: []letter{}}
	limit, err := strconv.Atoi(cmp.Or(query.Get("limit"), strconv.Itoa(defaultPage)))
	if err != nil || limit < 1 || limit > maxPage {
		return nil, badRequest("limit must be a number from 1 to %d", maxPage)
	}
	number, first, _ := strings.Cut(cmp.Or(query.Get("after"), "0:"+names[0]), ":")
	after, err := strconv.ParseInt(number, 10, 64)
	if err != nil || !slices.Contains(names, first) {
		return nil, badRequest(`after must be the "next" of the page before`)
	}
	status := Status(strings.ToLower(cmp.Or(query.Get("status"), "open")))
	if known := []Status{"open", discarded, Dead, Gap, Parked, Stale, Malformed, Retrying, Forked}; !slices.Contains(known, status) {
		return nil, badRequest("status must be one of %s", known)
	}
	for _, name := range names[slices.Index(names, first):] {
		items, err := lettersOf(r.Context(), a.consumers[name][0], status, after, limit-len(p.Items))
		if err != nil {
			return nil, err
		}
		if p.Items, after = append(p.Items, items...), 0; len(p.Items) == limit {
			p.Next = fmt.Sprintf("%d:%s", p.Items[limit-1].ID, name)
			break
		}
	}
	return p, nil
}

func lettersOf(ctx context.Context, c Administered, status Status, after int64, limit int) (items []letter, err error) {
	if status == discarded {
		return c.discards(ctx, after, limit)
	}
	list, err := c.list(ctx, false, `dead_letter_id > $2 AND $4::text IN ('open', shown) ORDER BY dead_letter_id LIMIT $3`, after, limit, string(status))
	for _, d := range list {
		items = append(items, letter{DeadLetter: d})
	}
	return items, err
}

// find returns an open letter with its bytes, or the record of a discarded one.
func find(ctx context.Context, c Administered, id int64) (*letter, error) {
	switch open, err := c.list(ctx, true, `dead_letter_id = $2`, id); {
	case err != nil:
		return nil, err
	case len(open) > 0:
		return &letter{DeadLetter: open[0], Bytes: open[0].Record}, nil
	}
	switch gone, err := c.discards(ctx, id-1, 1); {
	case err != nil && !errors.Is(err, errNoAudit):
		return nil, err
	case len(gone) > 0 && gone[0].ID == id:
		return &gone[0], nil
	}
	return nil, notFound(c, id)
}

func notFound(c Administered, id int64) error {
	return refuse(http.StatusNotFound, "not_found", "%s has no dead letter %d: the event is applied, or the id is wrong", c.name(), id)
}
