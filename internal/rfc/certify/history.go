package certify

import "time"

// reserve is how many retries a client may make beyond 10%. Without it, a client could not retry its first requests.
const reserve = 10

// A history is what a client has sent.
type history struct {
	operations []*operation
	byRequest  map[digest]*operation
	retries    int
	overspent  *overspending
	doubt      string // why no check can pass
}

type operation struct {
	number   int // from 1, in the order of arrival
	attempts []attempt
}

type attempt struct {
	key    string
	at     time.Time // before the answer was sent, so that a slow server cannot make a retry look early
	answer answer
}

// An overspending is the moment at which the retries exceeded the budget.
type overspending struct{ retries, requests int }

// add records an attempt, and chooses its answer.
func (h *history) add(request digest, key string, now time.Time) (*operation, answer) {
	op, known := h.byRequest[request]
	switch {
	case !known:
		op = &operation{number: len(h.operations) + 1}
		h.byRequest[request] = op
		h.operations = append(h.operations, op)
	case op.hasSucceeded():
		h.doubt = "the client repeated a request that had succeeded; give each operation its own body"
		return op, success()
	default:
		h.chargeRetry()
	}
	given := h.answerTo(op)
	op.attempts = append(op.attempts, attempt{key, now, given})
	return op, given
}

func (h *history) chargeRetry() {
	h.retries++
	if h.overspent == nil && h.retries > h.allowedRetries() {
		h.overspent = &overspending{h.retries, h.requests()}
	}
}

func (h *history) requests() int { return len(h.operations) + h.retries }

// allowedRetries also counts the operations that are still to come: a concurrent client has earned
// retries with requests that have not arrived yet.
func (h *history) allowedRetries() int {
	requests := max(len(h.operations), Operations) + h.retries
	return reserve + requests/10
}

// answerTo ends the outage once the budget is exceeded, so that a client that never gives up can finish.
func (h *history) answerTo(op *operation) answer {
	switch {
	case op.number >= outageStart && h.overspent == nil:
		return outage()
	case len(op.attempts) == 0:
		return firstAnswer(op.number)
	}
	return success()
}

func (op *operation) hasSucceeded() bool { return op.attempts[len(op.attempts)-1].answer.succeeds() }

// A retry is an attempt that follows a failed one.
type retry struct {
	attempt
	previous  attempt
	operation int
}

// timerSlack allows for a client's timer that fires early.
const timerSlack = 50 * time.Millisecond

func (r retry) waited() time.Duration { return r.at.Sub(r.previous.at) }

// isQuick reports whether the wait was too short for a response with Retry-After.
func (r retry) isQuick() bool { return r.waited() < retryAfter-timerSlack }

func (h *history) listRetries() []retry {
	var all []retry
	for _, op := range h.operations {
		for i, a := range op.attempts[1:] {
			all = append(all, retry{a, op.attempts[i], op.number})
		}
	}
	return all
}
