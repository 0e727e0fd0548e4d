package replay

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/rfc/input"
	"github.com/evctl/evctl/internal/server/access"
)

const maxRunning = 8 // replays of one server

// An api is the HTTP interface. It remembers only the runs that it has started.
type api struct {
	ctx     context.Context // of the runs
	cluster Cluster
	topics  []string
	log     *slog.Logger
	wait    time.Duration // of a POST for the plan, which reads all of a sink's archive

	mu      sync.Mutex
	running map[string]*run // by target
	ended   map[string]Result
}

// A run is a request from its acceptance to its end.
type run struct {
	Request
	planned chan struct{} // closed when job and err are set
	job     *Job
	err     error
}

// result has no estimate before the plan.
func (r *run) result() (Result, error) {
	select {
	case <-r.planned:
		if r.err != nil {
			return Result{}, r.err
		}
		return r.job.Result(Running), nil
	default:
		return Result{ID: r.Target, Status: Running, Source: r.Source, Partitions: []int32{}}, nil
	}
}

// Handler serves POST /v1/replays and GET /v1/replays/{id} for replays of the topics. It asks
// package access for the rights, with topic names for subjects. Runs end with ctx.
//
// The statuses 400, 422 and 503 stand for the exit codes 2, 1 and 3. A POST waits 25 seconds for the
// plan, and then answers 202 with an estimate of 0. The quarantine list and the contracts are read again
// for each request. After a restart, a replay's status comes from its target: COMPLETED then means that
// each partition has reached the end that the source had at the latest run that wrote to it.
func (c Cluster) Handler(ctx context.Context, topics []string, log *slog.Logger) http.Handler {
	a := &api{ctx: ctx, cluster: c, topics: topics, log: log, wait: 25 * time.Second, running: map[string]*run{}, ended: map[string]Result{}}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/replays", a.post)
	mux.HandleFunc("GET /v1/replays/{id}", a.get)
	return mux
}

func (a *api) offers(s Source) bool {
	return slices.Contains(a.topics, s.Topic) && (s.Region == "" || s.Region == a.cluster.Region)
}

func (a *api) post(w http.ResponseWriter, r *http.Request) {
	request, err := ReadRequest("request", r.Body)
	switch {
	case err != nil:
		fail(w, err)
	case !access.Allowed(r.Context(), access.Write, request.Target) || !access.Allowed(r.Context(), access.Read, request.Source.Topic):
		deny(w, http.StatusForbidden, "A replay needs the right read on its source topic, and write on its target.")
	case !a.offers(request.Source):
		deny(w, http.StatusForbidden, "This server does not replay that source: see its --topic and --region.")
	default:
		result, err := a.accept(request, access.Name(r.Context()))
		if err != nil {
			fail(w, err)
			return
		}
		w.Header().Set("Location", "/v1/replays/"+request.Target)
		reply(w, http.StatusAccepted, result)
	}
}

// accept waits some time for the plan of a request. A later refusal shows in the replay's status.
func (a *api) accept(request Request, user string) (Result, error) {
	if err := a.cluster.judge(a.ctx, request); err != nil {
		return Result{}, err
	}
	waiting, cancel := context.WithTimeout(a.ctx, a.wait)
	defer cancel()
	if err := a.cluster.checkTarget(waiting, request); err != nil { // this refusal must not become the status of another replay
		return Result{}, err
	}
	r, err := a.start(request, user)
	if err != nil {
		return Result{}, err
	}
	select {
	case <-r.planned:
	case <-waiting.Done():
	}
	return r.result()
}

// start runs a request, or returns the run that has the same request.
func (a *api) start(request Request, user string) (*run, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch other := a.running[request.Target]; {
	case other != nil && other.Source.String() != request.Source.String():
		return nil, refuse(newTarget, "%s is the target of a running replay: %s", request.Target, other.Source)
	case other != nil:
		return other, nil
	case len(a.running) >= maxRunning:
		return nil, refuse("send the request again when one has ended", "this server is running %d replays already", maxRunning)
	}
	r := &run{Request: request, planned: make(chan struct{})}
	a.running[r.Target] = r
	a.log.Info("replay started", "id", r.Target, "source", r.Source.String(), "user", user)
	go func() {
		if r.job, r.err = a.cluster.Plan(a.ctx, request, Options{}); r.err != nil {
			a.end(Result{ID: r.Target, Status: Failed, Source: r.Source, Partitions: []int32{}, Error: r.err.Error()})
			close(r.planned)
			return
		}
		defer r.job.Close()
		close(r.planned)
		a.end(r.job.Outcome(r.job.Run(a.ctx)))
	}()
	return r, nil
}

func (a *api) end(result Result) {
	a.log.Info("replay ended", "id", result.ID, "status", result.Status, "events", result.Events, "warnings", result.Warnings, "error", result.Error)
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.running, result.ID)
	a.ended[result.ID] = result
}

func (a *api) get(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	http.NewResponseController(w).SetWriteDeadline(time.Time{}) // a stopped replay's estimate may take as long as a plan
	if !access.Allowed(r.Context(), access.Read, id) {
		deny(w, http.StatusForbidden, "The status of a replay needs the right read on its target.")
	} else if result, err := a.status(r.Context(), id); err != nil {
		fail(w, err)
	} else {
		reply(w, http.StatusOK, result)
	}
}

func (a *api) status(ctx context.Context, id string) (Result, error) {
	a.mu.Lock()
	running, last := a.running[id], a.ended[id]
	a.mu.Unlock()
	switch {
	case !isTopic(id) || !strings.HasPrefix(id, input.ReplayPrefix):
		return Result{}, ErrNoReplay
	case running != nil:
		return running.result()
	case last.ID != "": // the target does not show a failure, and may look complete from an earlier run
		return last, nil
	}
	return a.cluster.Status(ctx, id, a.offers)
}

func reply(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	output.JSON(w, body) // a caller that has gone needs no answer
}

// deny writes an error in the form of package access.
func deny(w http.ResponseWriter, status int, message string) {
	reply(w, status, map[string]any{"error_code": status*100 + 1, "message": message})
}

func fail(w http.ResponseWriter, err error) {
	status, message := http.StatusServiceUnavailable, err.Error()
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		status, message = http.StatusUnprocessableEntity, message+"; "+refusal.Hint
	} else if _, ok := errors.AsType[*usage.Error](err); ok {
		status = http.StatusBadRequest
	} else if errors.Is(err, ErrNoReplay) {
		status = http.StatusNotFound
	}
	deny(w, status, message)
}
