package lint_test

import "testing"

func TestRelayNeedsNoIDIfThePayloadMayHaveOne(t *testing.T) {
	for name, payload := range map[string]string{
		"stored id":      "NewEvent(nil)",
		"unseen payload": `context.TODO().Value("event")`,
	} {
		t.Run(name, func(t *testing.T) {
			archive := readArchive(t, "testdata/libraries/event-ids.txtar")
			replace(archive, "Credited{Account: account}", payload)
			replace(archive, "{ return } // want missing-idempotency-key", "{ return }")
			checkMarks(t, archive, t.TempDir())
		})
	}
}
