package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// A channelRecorder adds the sites of channel operations. The notes of a site name the slots of the channel:
// the fields, variables, parameters and results that the channel comes from. Package link uses the slots to
// connect each send to its receives.
type channelRecorder struct {
	*source
	body  *bodyBuilder
	flows *flowRecorder
}

// send adds the site of a send statement, whose operands have the given values.
func (r channelRecorder) send(s *ast.SendStmt, channel, sent Value) {
	elemType := elem(r.typeOf(s.Chan))
	r.flows.intoType(elemType, s.Value, sent)
	r.flows.intoTaskQueue(elemType, sent)
	site := Site{
		Pos:     r.position(s.Arrow),
		Effects: []catalog.Effect{catalog.HandOff},
		Roles:   map[catalog.Role]Value{catalog.Value: sent},
	}
	if slots := r.slotsOf(s.Chan, channel); slots != "" {
		site.setNote(note.Sends, slots)
	}
	r.body.addSite(site)
}

// await adds a site for a receive or a range that waits for the senders of a channel.
func (r channelRecorder) await(channel ast.Expr, pos token.Pos) {
	if !r.isTimerOrDone(channel) {
		r.body.addAwait(r.position(pos))
	}
}

// receive adds a site for a receive whose value the function uses, as in v := <-e. The abstract
// value of e is channel. Only a channel that passes isDataChannel gets a site.
func (r channelRecorder) receive(e ast.Expr, channel Value) {
	if slots := r.slotsOf(e, channel); slots != "" {
		r.body.addNoteSite(r.position(e.Pos()), note.Receives, slots)
	}
}

// slotsOf returns the names of the slots that a channel comes from, one per line. It returns "" if the channel
// carries no data. The abstract value of e is channel.
func (r channelRecorder) slotsOf(e ast.Expr, channel Value) string {
	if !r.isDataChannel(e) {
		return ""
	}
	var slots []string
	for _, origin := range r.flows.sources(channel) {
		if origin.comesFromSlot() {
			slots = append(slots, origin.From.Name)
		}
	}
	return strings.Join(slots, "\n")
}

// isDataChannel reports whether an expression is a channel whose elements are data, and not
// a wake-up or an error. A channel of struct{}, bool or time.Time only wakes its receiver.
func (r channelRecorder) isDataChannel(e ast.Expr) bool {
	c, ok := underlying(r.typeOf(e)).(*types.Chan)
	if !ok || r.isTimerOrDone(e) || isError(c.Elem()) {
		return false
	}
	return !isOneOf(typeText(c.Elem().Underlying()), "struct{}", "bool")
}
