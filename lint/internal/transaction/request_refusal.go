package transaction

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A Refusal is a 4xx response that a handler sends after a write. The idempotency middleware stores such a response,
// and replays it to each retry of the request.
type Refusal struct {
	Status   int            // 0 if it is not known
	Position evctl.Position // in the handler
	Write    *link.Effect
	Doubt    string // why the refusal is undecided, if it is
}

const (
	unknownStatus  = 0
	keepWritesFunc = note.LibraryPackage + "/idempotency.KeepWrites"
)

// respond applies what a call whose body is not run does to the response. The call may be KeepWrites, may set the
// header Retry-After, or may send a refusal after a write.
func (s *requestState) respond(c call, top *frame) {
	if c.callee.text == keepWritesFunc {
		s.keepWrites()
	}
	operands := c.operands()
	if operands.containsConstant("Retry-After") {
		s.set(retryAfterCell, constant(trueText))
	}
	hasWrite := s.hasWritten() || s.lateWrite() != nil
	mayUseWriter := operands.some((*abstractValue).isFromParameter) // the response writer is a parameter of the handler
	if hasWrite && mayUseWriter {
		s.recordRefusals(c, top)
	}
}

// recordRefusals records a refusal for each operand of a call that is, or may be, a stored status:
//
//	http.Error(w, "no funds", http.StatusPaymentRequired) // the status is a constant
//	http.Error(w, "no funds", statusOf(err))              // the status is not known
func (s *requestState) recordRefusals(c call, top *frame) {
	for _, a := range c.operands() {
		status, _ := strconv.Atoi(a.text) // 0 for another text
		if a.kind == kindConstant && s.isStored(status) {
			s.refuse(positionInHandler(c, top), status)
		}
	}
	statusArgs := c.expr.Names // the indexes, as texts, of the arguments that may be a status
	for _, statusArg := range statusArgs {
		i, _ := strconv.Atoi(statusArg) // package effects writes only numbers there
		isComputed := i < len(c.args) && !c.args[i].every((*abstractValue).isLiteral)
		if isComputed {
			s.refuse(positionInHandler(c, top), unknownStatus)
		}
	}
}

// keepWrites forgets the writes so far, because a refusal now commits them on purpose.
func (s *requestState) keepWrites() {
	s.set(firstWriteCell, nilValue())
	s.set(lateWriteCell, nilValue())
	s.set(droppedCell, nilValue())
	s.set(keepsWritesCell, constant(trueText))
}

// isStored reports whether the middleware stores a status as a refusal, by the table in docs/library/idempotency.md.
func (s *requestState) isStored(status int) bool {
	if status == http.StatusConflict { // with Retry-After, a 409 is temporary
		return s.assigned(retryAfterCell) == nil
	}
	// The middleware stores every 4xx status except these.
	notStored := []int{400, 401, 403, 404, 405, 408, 413, 415, 425, 429, 499}
	return status/100 == 4 && !slices.Contains(notStored, status)
}

// refuse records the faults of a refusal. If an uncommitted write follows a recovery point (a late write), the
// refusal rolls that write back. If the transaction has any write, the refusal follows a write.
func (s *requestState) refuse(at evctl.Position, status int) {
	if late := s.lateWrite(); late != nil {
		dropping := s.refusalAfter(late, at, status)
		// The value is no real error: kindError only makes a join keep one refusal for each status.
		s.set(droppedCell, valueSet{{kind: kindError, text: strconv.Itoa(status), refusal: dropping}})
	}
	if !s.hasWritten() {
		return
	}
	next := s.refusalAfter(s.firstWrite(), at, status)
	isMoreCertain := s.refusal != nil && s.refusal.Doubt != "" && next.Doubt == ""
	if s.refusal == nil || isMoreCertain {
		s.refusal = next
	}
}

func (s *requestState) refusalAfter(write *use, at evctl.Position, status int) *Refusal {
	refusal := &Refusal{Status: status, Position: at, Write: write.effect}
	switch {
	case status == unknownStatus:
		refusal.Doubt = "the status is not known"
	case s.mayBeInRetry: // a retry loop ends at its first successful write
		refusal.Doubt = "the loop may not go on after the write"
	case write.effect.MayWrite():
		refusal.Doubt = "the statement may only read"
	}
	return refusal
}

// droppingRefusal returns a refusal after which a late write rolls back, or nil.
// The result is the first certain refusal, or else the last doubtful one.
func (s *requestState) droppingRefusal() (found *Refusal) {
	for _, a := range s.assigned(droppedCell) {
		if a.refusal == nil { // the value of a path without such a refusal
			continue
		}
		found = a.refusal
		if found.Doubt == "" {
			break
		}
	}
	return found
}
