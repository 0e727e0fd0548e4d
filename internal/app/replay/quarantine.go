package replay

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/schema/guid"
)

// A screen applies the quarantine list.
type screen struct {
	list    *quarantine.List
	watched map[string]bool // the ids of listed events, and of corrections; true for the latter
	digest  string          // of what the list does to a replay
	cloud   config.CloudEvents
}

func newScreen(list *quarantine.List) *screen {
	s := &screen{list: list, watched: map[string]bool{}}
	var effects []string
	for _, e := range list.Entries() {
		s.watched[e.EventID] = false
		effects = append(effects, e.EventID+e.ReplacedBy)
	}
	for _, e := range list.Entries() {
		if id := list.Correction(e.EventID); id != "" {
			s.watched[id] = true
		}
	}
	if slices.Sort(effects); len(effects) > 0 {
		s.digest = fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(effects, " "))))
	}
	return s
}

// screen reports whether a record of the time range is sent, and turns that of a listed event
// into its stub or its correction.
//
// Where a record's id is not certain, its key, value and headers are searched for the listed ids. A
// match stops the partition only if the record has no id at all. Otherwise the record is replayed and
// counted, with a warning. Of a tombstone, only the headers are searched. An event whose id comes only
// from a header can have a correction, but no stub.
func (c *copier) screen(ctx context.Context, r *kafka.Record) (send bool, err error) {
	s := c.quarantine
	if len(s.watched) == 0 {
		return true, nil
	}
	text, prefix := unframe(*r)
	mentioned, may := s.mayBeWatched(*r, text)
	if !may {
		return true, nil
	}
	e := readEvent(*r, text)
	_, watched := s.watched[e.id]
	switch correction := s.list.Correction(e.id); {
	case correction != "":
		return c.correct(ctx, r, e, correction)
	case watched || e.certain:
	case e.id == "" && mentioned != nil:
		return false, refuse("check --header-converter, --inserted-headers and --sink-only-headers if the record is from a sink's archive; or "+unreadable, "the record has no event id that can be read, and mentions %s of the quarantine list", mentioned[0])
	case mentioned != nil:
		c.state.Unchecked++
		c.noteMentions(mentioned, r.Offset)
	case r.Value != nil && !guid.Valid(e.id):
		c.state.Unchecked++
	}
	return c.admit(r, e, prefix)
}

// maxMentions bounds the size of a checkpoint, and a partition's warnings.
const maxMentions = 100

// noteMentions keeps the first offset at which a record without a certain id mentions each watched one.
// The record is sent, since a sound event may name a listed one as its cause.
func (c *copier) noteMentions(ids []string, offset int64) {
	for _, id := range ids {
		if _, known := c.state.Mentions[id]; !known && len(c.state.Mentions) < maxMentions {
			all := map[string]int64{id: offset}
			maps.Copy(all, c.state.Mentions)
			c.state.Mentions = all
		}
	}
}

// admit is screen for an event that no correction replaces.
func (c *copier) admit(r *kafka.Record, e event, prefix []byte) (send bool, err error) {
	s := c.quarantine
	if s.watched[e.id] && !c.noteCorrection(e.id, e.trace(*r, s.cloud)) {
		return false, nil
	}
	if entry, listed := s.list.Find(e.id); listed {
		if !e.hasStub(*r) {
			return false, refuse(unreadable, "event %s is quarantined, but is neither an envelope in JSON nor a CloudEvent, so no stub can be made", e.id)
		}
		e.stub(r, prefix, entry.Reason)
		c.state.Stubs++
	}
	return true, nil
}

const unreadable = "run again with a quarantine list without that entry, and have the consumer discard the event"

// mayBeWatched spares most records the parser: those that show an id, and have among their bytes
// neither a watched id nor an escape that may hide one.
func (s *screen) mayBeWatched(r kafka.Record, text []byte) (mentioned []string, may bool) {
	mentioned = s.appendMentioned(nil, text)
	if r.Value != nil { // a tombstone has the key of the event that it deletes
		mentioned = s.appendMentioned(mentioned, r.Key)
	}
	mentioned = s.appendInHeaders(s.appendInHeaders(mentioned, r.Headers), r.Removed) // a wrong flag removes a producer's header
	return mentioned, mentioned != nil || !showsID(r, text) || bytes.Contains(text, []byte(`\u00`))
}

// appendInHeaders searches headers as text, and in base64, as a sink's converter writes them.
func (s *screen) appendInHeaders(mentioned []string, headers []kafka.Header) []string {
	const shortestID = uuidLength - 4 // without hyphens
	for _, h := range headers {
		if len(h.Value) < shortestID {
			continue
		}
		mentioned = s.appendInHeader(mentioned, h.Key, h.Value)
		if len(h.Value) >= base64.StdEncoding.EncodedLen(shortestID) && len(h.Value)%4 == 0 {
			value, _ := base64.StdEncoding.AppendDecode(nil, h.Value) // other text gives no id
			mentioned = s.appendInHeader(mentioned, h.Key, value)
		}
	}
	return mentioned
}

// appendInHeader finds the id in any spelling if the header names the event.
func (s *screen) appendInHeader(mentioned []string, key string, value []byte) []string {
	if quarantine.NamesEvent(key) {
		value = []byte(guid.Normalize(string(value)))
	}
	return s.appendMentioned(mentioned, value)
}

// appendMentioned appends the watched ids that the bytes have as text, in any letter case.
func (s *screen) appendMentioned(ids []string, text []byte) []string {
	const head, rest = 8, uuidLength - 8 // before the first hyphen, and from it on
	var id [uuidLength]byte
	for at := head; at+rest <= len(text); at++ {
		i := bytes.IndexByte(text[at:], '-')
		if at += i; i < 0 || at+rest > len(text) {
			break
		}
		if text[at+5] != '-' || text[at+10] != '-' || text[at+15] != '-' {
			continue
		}
		for i, b := range text[at-head : at+rest] {
			if id[i] = b; 'A' <= b && b <= 'F' {
				id[i] += 'a' - 'A'
			}
		}
		if _, ok := s.watched[string(id[:])]; ok {
			ids = append(ids, string(id[:]))
		}
	}
	return ids
}
