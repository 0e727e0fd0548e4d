package envelope

import (
	"slices"

	"encoding/base64"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/rules"
)

// A fastValidator validates an event directly from its bytes, and reports only the
// first violation. It agrees with fullValidator, which finds and describes all of
// them.
type fastValidator struct {
	options Options
	fields  *program.Names
	uuid    *program.Shape
	time    *program.Shape
	trace   *program.Shape
	buffers bufferPool
	base64  *base64.Encoding
	secret  *program.Secret
	lenient bool // what is invalid may be a warning by the options: the fullValidator must decide
}

// The fields, in the order of members.
const (
	eventID = iota
	eventType
	schemaVersion
	schemaRef
	aggregateType
	aggregateID
	aggregateVersion
	writerEpoch
	originRegion
	occurredAt
	producer
	correlationID
	traceparent
	payload
	fieldCount
)

// Sets of fields, by bit.
const (
	onlyVersion2 = 1<<schemaRef | 1<<writerEpoch | 1<<originRegion
	naming       = 1<<eventType | 1<<schemaVersion | 1<<schemaRef
	required2    = 1<<fieldCount - 1 - 1<<traceparent
	required1    = required2 &^ onlyVersion2
)

func newFastValidator(options Options) *fastValidator {
	p := &fastValidator{options: options, uuid: program.NewShape("^[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{4}-[0-9A-Fa-f]{12}$")}
	p.base64, p.secret = base64.StdEncoding.Strict(), program.ProcessSecret()
	var names []string
	for _, f := range members() {
		names = append(names, f.name)
	}
	p.fields = program.NewNames(names...)
	p.fields.Shaped(eventID, program.NewShape("^[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-7[0-9A-Fa-f]{3}-[89ABab][0-9A-Fa-f]{3}-[0-9A-Fa-f]{12}$"), nil)
	p.time = program.NewShape(`^[0-9]{4}-[01][0-9]-[0-3][0-9]T[0-2][0-9]:[0-5][0-9]:[0-5][0-9]\.[0-9]{3}Z$`)
	p.fields.Shaped(occurredAt, p.time, onCalendar)
	p.trace = program.NewShape("^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$")
	p.fields.Shaped(traceparent, p.trace, isTrace)
	for _, at := range []int{eventType, schemaRef, aggregateType, aggregateID, originRegion, producer, correlationID} {
		p.fields.Filled(at)
	}
	for _, at := range []int{schemaVersion, aggregateVersion, writerEpoch} {
		p.fields.Positive(at)
	}
	// The severities of these rules are read where the rules apply.
	consulted := []string{rules.EventIDV7.ID, rules.HeaderAgrees.ID, rules.HeaderKnown.ID, rules.RecordKey.ID, rules.PayloadLogicalValue.ID}
	for rule, severity := range options.Rules {
		if severity < evctl.Error && !slices.Contains(consulted, rule) {
			p.lenient = true
		}
	}
	return p
}

// A verdict is the result of the fastValidator for an event.
type verdict int

const (
	valid verdict = iota
	invalid
	unsure // the fullValidator must decide
)

// begin prepares the zero value in place: a literal would be made and then copied.
// With is the compiled schema of a reader that names one, else nil; home holds all compiled schemas.
func (r *reading) begin(p *fastValidator, m *program.Machine, reads bool, with *compiledSchema, home *schemaStore) {
	r.fastValidator, r.m, r.reads, r.with, r.home = p, m, reads, with, home
	if with != nil && with.schema != nil {
		r.named, r.ofWhole = with, with.describesEnvelope()
	}
}

func (r *reading) validate() verdict {
	m := r.m
	end := r.event(m.Space(0))
	if end >= 0 {
		end = m.End(end)
	}
	switch {
	case end >= 0 && !r.unsure:
		return valid
	case r.unsure || r.lenient || m.Fault().Unsure:
		return unsure
	}
	return invalid
}

// A reading is one event being read.
type reading struct {
	*fastValidator
	m          *program.Machine
	reads      bool // by the consumer's half
	home       *schemaStore
	unsure     bool
	seen       uint64
	scanned    uint64          // see program.Walk.Plain
	start      [fieldCount]int // of the values
	end        [fieldCount]int
	named      *compiledSchema // by the event
	namedBy    uint64          // the fields of naming that had come then
	agreed     bool            // all three are known to name it
	ofWhole    bool            // named describes the whole event, which only the fullValidator checks
	with       *compiledSchema // of a reader that names one
	usedSchema *compiledSchema // that the payload was validated against, if any
	plain      bool            // the event id is no UUID of version 7
	warned     bool            // there is a finding that is no error
	extra      bool            // there are members that are no fields
}

// event reads the envelope at i.
func (r *reading) event(i int) int {
	m := r.m
	if m.Byte(i) != '{' {
		return m.Fail(i, rules.EventJSON.ID)
	}
	if i = m.Space(i + 1); m.Byte(i) == '}' {
		return m.Fail(i, rules.FieldRequired.ID)
	}
	object := m.Object()
	var w program.Walk
	w.Names, w.Starts, w.Ends = r.fields, r.start[:], r.end[:]
	for more := true; more; {
		at, value := m.Next(&w, i)
		r.seen, r.scanned = w.Seen, w.Plain
		switch {
		case value < 0:
			return value
		case at == program.Closed:
			return r.whole(value)
		case at == program.Other:
			i = r.unknown(object, w.Name, value)
		case r.seen&(1<<at) != 0:
			return m.Fail(w.Name, rules.EventJSON.ID)
		default:
			r.seen |= 1 << at
			r.start[at] = value
			i = r.field(at, value)
			r.end[at] = i
			w.Seen = r.seen
		}
		if i < 0 || r.unsure {
			return -1
		}
		if i, more = m.Separator(i); i < 0 {
			return i
		}
	}
	return r.whole(i)
}

// written is what stands between the quotes of a field that was read.
func (r *reading) written(field int) []byte { return r.m.Slice(r.start[field]+1, r.end[field]-1) }

// said is written without its escapes. It holds until the next string is read.
func (r *reading) said(field int) []byte {
	if r.scanned>>field&1 != 0 {
		return r.written(field)
	}
	said, _ := r.m.Text(r.start[field])
	return said
}

// number is the value of a count that was read and found to be one.
func (r *reading) number(field int) (n int64) {
	for _, digit := range r.m.Slice(r.start[field], r.end[field]) {
		n = n*10 + int64(digit-'0')
	}
	return n
}

func (r *reading) unknown(object uint32, name, value int) int {
	r.extra = true
	if !r.m.Distinct(object, name) {
		return -1
	}
	if !r.reads || r.options.Semantics.Policy == evctl.Strict {
		return r.m.Fail(name, rules.FieldUnknown.ID)
	}
	return r.m.PassOver(value, 1)
}

func (r *reading) field(at, i int) int {
	switch at {
	case eventID:
		return r.eventID(i)
	case eventType:
		_, i = r.text(i)
		return i
	case schemaVersion, aggregateVersion, writerEpoch:
		return r.count(i)
	case aggregateType, aggregateID, originRegion, producer:
		return r.filled(i)
	case occurredAt:
		return r.misshapen(i, rules.OccurredAtUTC.ID)
	case schemaRef, correlationID:
		if r.m.Byte(i) != '"' {
			return r.m.Fail(i, rules.FieldType.ID)
		}
		_, i = r.m.Filled(i)
		return i
	case traceparent:
		return r.traceparent(i)
	}
	return r.payload(i)
}

// text reads a string. One with escapes is no name: the fullValidator checks it.
func (r *reading) text(i int) ([]byte, int) {
	if r.m.Byte(i) != '"' {
		return nil, r.m.Fail(i, rules.FieldType.ID)
	}
	said, end := r.m.Text(i)
	if end >= 0 && len(said) != end-i-2 {
		r.unsure = true
	}
	return said, end
}

func (r *reading) filled(i int) int {
	if r.m.Byte(i) != '"' {
		return r.m.Fail(i, rules.FieldType.ID)
	}
	filled, end := r.m.Filled(i)
	if !filled && end >= 0 {
		return r.m.Fail(i, rules.FieldEmpty.ID)
	}
	return end
}

func (r *reading) count(i int) int {
	n, end, ok := r.m.Integer(i)
	switch {
	case end < 0:
		return end
	case !ok:
		return r.m.Fail(i, rules.FieldType.ID)
	case n < 1:
		return r.m.Fail(i, rules.CountFromOne.ID)
	}
	return end
}

func (r *reading) eventID(i int) int {
	end := r.m.HasShape(r.uuid, i)
	if end < 0 {
		return r.misshapen(i, rules.EventIDUUID.ID)
	}
	// one of version 7 is neither nil nor all ones
	if r.plain = r.m.Byte(i+15) != '7' || !isVariant(r.m.Byte(i+20)); r.plain {
		said := r.m.Slice(i+1, end-1)
		if all(said, '0', '-') || allOnes(said) {
			return r.m.Fail(i, rules.EventIDUUID.ID)
		}
	}
	return end
}

// misshapen reads a string that has not the shape it must have.
func (r *reading) misshapen(i int, rule string) int {
	if _, end := r.text(i); end < 0 {
		return end
	}
	return r.m.Fail(i, rule)
}

func isVariant(c byte) bool {
	switch c {
	case '8', '9', 'a', 'b', 'A', 'B':
		return true
	}
	return false
}

// all reports whether each byte is one of two.
func all(b []byte, x, y byte) bool {
	for _, c := range b {
		if c != x && c != y {
			return false
		}
	}
	return true
}

// allOnes reports whether a UUID is made of F alone, in either case.
func allOnes(b []byte) bool {
	for _, c := range b {
		if c|0x20 != 'f' && c != '-' {
			return false
		}
	}
	return true
}

// onCalendar reports whether there is such a time; said has the form of one.
func onCalendar(said []byte) bool {
	t := (*[len("2006-01-02T15")]byte)(said)
	two := func(tens, ones byte) int { return int(tens&15)*10 + int(ones&15) }
	month, day, hour := two(t[5], t[6]), two(t[8], t[9]), two(t[11], t[12])
	return month >= 1 && month <= 12 && day >= 1 && hour <= 23 && (day <= 28 || day <= daysIn(two(t[0], t[1])*100+two(t[2], t[3]), month))
}

func daysIn(year, month int) int {
	switch {
	case month == 2 && year%4 == 0 && (year%100 != 0 || year%400 == 0):
		return 29
	case month == 2:
		return 28
	case month == 4 || month == 6 || month == 9 || month == 11:
		return 30
	}
	return 31
}

// traceparent reads one that is not of the shape, or not allowed.
func (r *reading) traceparent(i int) int {
	if said, _ := r.text(i); len(said) > len("00---")+32+16+2 {
		r.unsure = true // perhaps of a later version
	}
	return r.misshapen(i, rules.TraceparentW3C.ID)
}

// isTrace reports whether version and ids are allowed; said has the form of a
// traceparent.
func isTrace(said []byte) bool {
	const zeros = "0000000000000000" // as many as are compared without a call
	return string(said[36:52]) != zeros && (string(said[19:35]) != zeros || string(said[3:19]) != zeros) && string(said[:2]) != "ff"
}
