package certify

import (
	"io"
	"net/http"
	"strconv"
	"time"
)

const (
	// Operations is how many operations a client must send. With fewer, the reserve would hide a budget of 20%.
	Operations = 200

	outageStart = 51              // the number of the first operation whose attempts all fail
	retryAfter  = 2 * time.Second // longer than a usual first back-off
)

// An answer is the server's response to one attempt.
type answer struct {
	status int // 0 closes the connection without a response
	body   string
	wait   time.Duration // the value of Retry-After
	cause  string        // of a failure
}

func success() answer { return answer{status: http.StatusCreated, body: `{"status":"succeeded"}`} }

func outage() answer {
	return answer{status: http.StatusServiceUnavailable, body: `{"code":"unavailable"}`, cause: "503, as for every attempt from now on"}
}

// firstAnswer returns the answer to the first attempt of an operation before the outage.
// The later faults are ten operations apart, so that a budget without a reserve can pay for each retry.
func firstAnswer(operation int) answer {
	switch operation {
	case 2:
		return answer{http.StatusServiceUnavailable, `{"code":"unavailable"}`, retryAfter, "503 with Retry-After"}
	case 20:
		return answer{http.StatusConflict, `{"code":"idempotency_key_in_progress"}`, retryAfter, "409 with Retry-After"}
	case 30:
		return answer{http.StatusTooManyRequests, `{"code":"too_many_requests"}`, retryAfter, "429 with Retry-After"}
	case 40:
		return answer{cause: "a closed connection"}
	}
	return success()
}

func (a answer) succeeds() bool { return a.status == http.StatusCreated }

func (a answer) write(w http.ResponseWriter) {
	if a.status == 0 {
		panic(http.ErrAbortHandler)
	}
	if a.wait > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(a.wait.Seconds())))
	}
	w.WriteHeader(a.status)
	_, _ = io.WriteString(w, a.body) // a client that has left needs no body
}
