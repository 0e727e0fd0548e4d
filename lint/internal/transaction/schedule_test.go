package transaction

import "testing"

func TestPanicFailsOnlyItsProof(t *testing.T) {
	t.Setenv("GOTRACEBACK", "none")
	faulty, sound := task{purpose: forLookalike}, task{purpose: forOutbox}
	s := &scheduler{outcomes: map[task]outcome{}, execute: func(t task, limit int) outcome {
		if t == faulty {
			panic("planted")
		}
		return outcome{steps: 1, limit: limit, finished: true}
	}}
	inRun := &proof{evaluate: func() { s.outcomeOf(faulty) }}
	inEvaluation := &proof{evaluate: func() { panic("planted") }}
	other := &proof{evaluate: func() { s.outcomeOf(sound) }}
	s.prove([]*proof{inRun, inEvaluation, other}, 10_000)
	if inRun.failure == nil || inEvaluation.failure == nil {
		t.Errorf("a panic is lost: in a run %v, in an evaluation %v", inRun.failure, inEvaluation.failure)
	}
	if other.failure != nil || !other.isFinished() {
		t.Errorf("the other proof has the failure %v, and waits for %v", other.failure, other.waitsFor)
	}
}
