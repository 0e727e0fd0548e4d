package server

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

const writers = 8

func TestRaces(t *testing.T) {
	onBothStores(t, func(t *testing.T, c cluster) {
		t.Run("incompatible schemas", func(t *testing.T) { raceIncompatible(t, c) })
		t.Run("one schema", func(t *testing.T) { raceIdentical(t, c) })
		t.Run("a reference and a deletion", func(t *testing.T) { raceDeletion(t, c) })
		t.Run("a setting", func(t *testing.T) { raceSetting(t, c) })
	})
}

// rival returns a schema that is compatible with that of writer -1, and with no other writer's.
func rival(json bool, label string, writer int) string {
	switch {
	case json && writer < 0:
		return registration("JSON", fmt.Sprintf(`{"title":"(%s)","type":"object","properties":{"id":{"type":"string"}}}`, label))
	case json:
		return registration("JSON", fmt.Sprintf(`{"title":"(%s)","type":"object","properties":{"id":{"type":"string"},"x":{"const":%d}}}`, label, writer))
	case writer < 0:
		return avro(label)
	}
	return avro(label, fmt.Sprintf(`{"name":"x","type":["null",{"type":"fixed","name":"X","size":%d}],"default":null}`, writer+1))
}

// raceIncompatible races for the first or the second version of four subjects at a time.
func raceIncompatible(t *testing.T, c cluster) {
	const lanes = 4
	h := new(history)
	together(lanes, func(lane int) {
		for s := lane; s < *subjects && !t.Failed(); s += lanes {
			subject, json, number := fmt.Sprint("race", s), s%2 == 1, 1
			if s%3 > 0 {
				r := c.node(s).register(subject, rival(json, subject, -1))
				if !r.ok() {
					t.Error(r)
				}
				h.add(write{subject, 1, r.version().ID, subject})
				number++
			}
			var accepted [writers]bool
			together(writers, func(w int) {
				label := fmt.Sprint(subject, " by ", w)
				r := c.node(w).register(subject, rival(json, label, w))
				if accepted[w] = r.ok(); r.ok() {
					won := write{subject, number, r.version().ID, label}
					h.add(won)
					for i := range c {
						if err := won.check(c.node(w + 1 + i)); err != nil {
							t.Error(err)
						}
					}
				} else if r.status != http.StatusConflict {
					t.Error(r)
				}
			})
			if winners := strings.Count(fmt.Sprint(accepted), "true"); winners != 1 {
				t.Errorf("%s has %d winners", subject, winners)
			}
			if r := c.node(s).get("/subjects/%s/versions/latest", subject); r.version().Version != number {
				t.Errorf("%v, want version %d", r, number)
			}
		}
	})
	h.verify(t, c)
}

// raceIdentical registers one schema twice under each of four subjects.
func raceIdentical(t *testing.T, c cluster) {
	for s := range *subjects / 4 {
		label := fmt.Sprint("same", s)
		var replies [writers]response
		together(writers, func(w int) { replies[w] = c.node(w).register(fmt.Sprint(label, "-", w/2), avro(label)) })
		for w, r := range replies {
			if !r.ok() || r.version().ID != replies[0].version().ID {
				t.Fatalf("one schema, two answers:\n%v\n%v", replies[0], r)
			}
			if r := c.node(w).get("/subjects/%s-%d/versions/latest", label, w/2); r.version().Version != 1 {
				t.Fatalf("%v, want version 1", r)
			}
		}
	}
}

// stagger delays one of two racers by up to 3 ms, so that the rounds meet at different points.
func stagger(round, racer int) {
	if round%2 == racer {
		time.Sleep(time.Duration(round*337%3000) * time.Microsecond)
	}
}

func raceDeletion(t *testing.T, c cluster) {
	registered := 0
	for s := range *subjects {
		target, referrer := fmt.Sprint("target", s), fmt.Sprint("referrer", s)
		c[0].must(c[0].register(target, registration("AVRO", fmt.Sprintf(`{"type":"fixed","name":"Target","size":%d}`, s+1))))
		body := registration("AVRO", record(referrer, `{"name":"x","type":"Target"}`), map[string]any{"name": "Target", "subject": target, "version": 1})
		path := "/subjects/" + target
		if s%4 < 2 {
			path += "/versions/1"
		}
		var registration, deletion response
		together(2, func(racer int) {
			if stagger(s, racer); racer == 0 {
				registration = c.node(s).register(referrer, body)
			} else {
				deletion = c.node(s + 1).purge(path)
			}
		})
		stored := c.node(s+2).get("/subjects/%s/versions/1?deleted=true", target)
		switch {
		case registration.ok() && strings.Contains(deletion.body, "42206") && stored.ok():
			registered++
		case deletion.ok() && strings.Contains(registration.body, "42201") && stored.status == http.StatusNotFound:
		default:
			t.Fatalf("want one success and one refusal:\n%v\n%v\n%v", registration, deletion, stored)
		}
	}
	t.Logf("the reference came first in %d of %d rounds", registered, *subjects)
}

// raceSetting tightens a setting during a registration that only the old value allows. A version
// that is missing once the change is acknowledged must never appear.
func raceSetting(t *testing.T, c cluster) {
	const backward, full = `{"compatibility":"BACKWARD"}`, `{"compatibility":"FULL"}`
	registered := 0
	for s := range *subjects {
		subject := fmt.Sprint("setting", s)
		change := []struct {
			path, value string
			refusal     int
		}{
			{"/config/" + subject, full, http.StatusConflict},
			{"/config", full, http.StatusConflict},
			{"/mode/" + subject, `{"mode":"READONLY"}`, http.StatusUnprocessableEntity},
		}[s%3]
		c[0].must(c[0].put("/config", backward))
		c[0].must(c[0].register(subject, avro(subject, `{"name":"x","type":"int"}`)))
		var registration, setting, seen response
		together(2, func(racer int) {
			if stagger(s, racer); racer == 0 {
				registration = c.node(s).register(subject, avro(subject, `{"name":"x","type":"long"}`))
			} else {
				setting = c.node(s+1).put(change.path, change.value)
				seen = c.node(s+2).get("/subjects/%s/versions/2", subject)
			}
		})
		switch {
		case setting.ok() && registration.ok() && seen.ok():
			registered++
		case setting.ok() && registration.status == change.refusal && seen.status == http.StatusNotFound:
		default:
			t.Fatalf("no order of the requests explains:\n%v\n%v\nthen %v", registration, setting, seen)
		}
	}
	t.Logf("the registration came first in %d of %d rounds", registered, *subjects)
}
