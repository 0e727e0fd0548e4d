package templates

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

type account struct {
	ID   int    `json:"id"`
	Type string `json:"type"`
}

type comment struct {
	ID     int     `json:"id"`
	Body   string  `json:"body"`
	User   account `json:"user,omitzero"`
	Author account `json:"author,omitzero"`
}

// A forge is the comment API of GitHub or GitLab. The request has two pages of people's comments.
type forge struct {
	gitLab bool

	mu       sync.Mutex
	comments []comment
	refusal  int // the status of every write, if set
}

const byPeople = 130

func newForge(t *testing.T, gitLab bool) *forge {
	f := &forge{gitLab: gitLab}
	for range byPeople {
		f.add("looks good", account{1, "User"})
	}
	list, one, update := "/repos/shop/orders/issues/1/comments", "/repos/shop/orders/issues/comments/{id}", "PATCH "
	if gitLab {
		list, one, update = "/projects/1/merge_requests/1/notes", "/projects/1/merge_requests/1/notes/{id}", "PUT "
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /user", f.user)
	mux.HandleFunc("GET "+list, f.list)
	for _, route := range []string{"POST " + list, update + one, "DELETE " + one} {
		mux.HandleFunc(route, f.write)
	}
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer dummy" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		f.locked(func() { mux.ServeHTTP(w, r) })
	}))
	t.Cleanup(api.Close)
	t.Setenv("GITHUB_API_URL", api.URL)
	t.Setenv("GITHUB_REPOSITORY", "shop/orders")
	t.Setenv("CI_API_V4_URL", api.URL)
	return f
}

func (f *forge) locked(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

func (f *forge) add(body string, by account) {
	c := comment{ID: len(f.comments) + 1, Body: body, User: by}
	if f.gitLab {
		c.User, c.Author = account{}, account{ID: by.ID}
	}
	f.comments = append(f.comments, c)
}

func (f *forge) user(w http.ResponseWriter, _ *http.Request) {
	if !f.gitLab {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	_ = json.NewEncoder(w).Encode(account{ID: 2})
}

func (f *forge) list(w http.ResponseWriter, r *http.Request) {
	page, _ := strconv.Atoi(r.FormValue("page"))
	pages := slices.Collect(slices.Chunk(f.comments, 100))
	if page < len(pages) && f.gitLab {
		w.Header().Set("X-Next-Page", "2")
	} else if page < len(pages) {
		w.Header().Set("Link", `<?page=2>; rel="next"`)
	}
	_ = json.NewEncoder(w).Encode(pages[page-1])
}

func (f *forge) write(w http.ResponseWriter, r *http.Request) {
	var sent comment
	_ = json.NewDecoder(r.Body).Decode(&sent) // a deletion has no body
	id, _ := strconv.Atoi(r.PathValue("id"))
	switch {
	case f.refusal != 0:
		w.WriteHeader(f.refusal)
	case r.Method == http.MethodPost:
		f.add(sent.Body, account{2, "Bot"})
		w.WriteHeader(http.StatusCreated)
	case r.Method == http.MethodDelete:
		f.comments = slices.Delete(f.comments, id-1, id)
		w.WriteHeader(http.StatusNoContent)
	default:
		f.comments[id-1].Body = sent.Body
	}
}

// want checks evctl's only comment, or with "" that it has none.
func (f *forge) want(t *testing.T, text, log string) {
	t.Helper()
	f.mu.Lock()
	defer f.mu.Unlock()
	own := f.comments[byPeople:]
	if len(own) != min(len(text), 1) || text != "" && !strings.Contains(own[0].Body, text) {
		t.Fatalf("want a comment with %q, got %+v\n%s", text, own, log)
	}
}

func TestTheActionKeepsOneComment(t *testing.T) {
	s := newServer(t)
	f := newForge(t, false)
	s.contexts = variables{"github.token": "dummy"}
	job := s.github(pullRequest(s, "string", "shop/orders"), "check", false)
	f.want(t, "`paid`: breaking", job.log)
	f.laterRuns(s, variables{"GITHUB_TOKEN": "dummy", "GITHUB_EVENT_PATH": s.Path("temp/event.json"),
		"GITHUB_WORKSPACE": s.Path("work"), "GITHUB_STEP_SUMMARY": s.Path("summary")})
	if summary := read(t, s.Path("summary")); !strings.Contains(summary, "refused") {
		t.Errorf("the summary lacks the change of the refused comment:\n%s", summary)
	}
}

func TestTheGitLabJobKeepsOneComment(t *testing.T) {
	s := newServer(t)
	f := newForge(t, true)
	v := mergeRequest(s, s.change("topic", "main", "string"), "1")
	v["CI_MERGE_REQUEST_IID"], v["EVCTL_COMMENT_TOKEN"] = "1", "dummy"
	_, log, _ := s.gitlab(v, "evctl")
	f.want(t, "`paid`: breaking", log)
	f.want(t, strings.TrimSpace(read(t, s.Path("work/.evctl-summary/summary.md"))), log)
	s.Git("work", "clean", "-qfd")
	f.laterRuns(s, v)
}

// laterRuns plays further pushes to a request that has a comment.
func (f *forge) laterRuns(s *server, env variables) {
	f.locked(func() { f.comments[0].Body = f.comments[byPeople].Body }) // a person's copy
	env["EVCTL"] = evctl
	refused := record("long", note+`,{"name":"refused","type":"long","default":0}`)
	for _, run := range []struct {
		schema, args  string
		refusal, code int
		want          string
	}{
		{schema: record("long", note+`,{"name":"tip","type":"long","default":0}`), want: "tip"},
		{schema: refused, refusal: http.StatusForbidden, want: "tip"},
		{schema: record("string", note), refusal: http.StatusBadGateway, code: 1, want: "tip"},
		{schema: record("long", note), args: "--against nowhere", code: 3, want: "could not run"},
		{schema: record("long", note)}, // deletes the comment
		{schema: record("long", note)}, // writes none
	} {
		f.locked(func() { f.refusal = run.refusal })
		s.Write("work", "paid.avsc", run.schema)
		log, code := s.script(env, `"$EVCTL" check --comment `+run.args)
		if code != run.code || strings.Contains(log, "comment was not updated") != (run.refusal != 0) {
			s.Errorf("%+v: exit code %d\n%s", run, code, log)
		}
		f.want(s.t, run.want, log)
	}
}
