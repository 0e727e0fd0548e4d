package sqlschema

import (
	"fmt"
	"testing"
)

func TestPruneAges(t *testing.T) {
	const old = "created_at < now() - interval '4 days'"
	for body, want := range map[string]string{ // 0s is no constant
		"DELETE FROM keys WHERE " + old: "[96h0m0s]",
		`BEGIN DELETE FROM app."Keys" k WHERE k.done AND (k.at <= CURRENT_TIMESTAMP - '1 day 2 hours'::interval); END`: "[26h0m0s]",
		"DELETE FROM keys WHERE ctid IN (SELECT ctid FROM keys WHERE " + old + " LIMIT 100)":                           "[96h0m0s]",
		"AS 'DELETE FROM keys WHERE at < now() - interval ''2 weeks''' LANGUAGE sql":                                   "[336h0m0s]",
		"-- DELETE FROM keys WHERE " + old:                                            "[]",
		"DELETE FROM keys WHERE tenant = $1 AND key = $2":                             "[]",
		"DELETE FROM keys WHERE status = 'done' AND sent = true":                      "[0s]",
		"DELETE FROM keys WHERE tenant IN (SELECT id FROM tenants WHERE " + old + ")": "[0s]",
		"DELETE FROM keys":                                                 "[0s]",
		"DELETE FROM keys WHERE " + old + " OR done":                       "[0s]",
		"DELETE FROM keys WHERE " + old + " / 100":                         "[0s]",
		"DELETE FROM keys WHERE (" + old + ") IS FALSE":                    "[0s]",
		"DELETE FROM keys WHERE NOT " + old:                                "[0s]",
		"DELETE FROM keys WHERE created_at > now() - interval '4 days'":    "[0s]",
		"DELETE FROM keys WHERE created_at < now() - interval '-4 days'":   "[0s]",
		"DELETE FROM keys WHERE created_at < now() - interval '999 years'": "[0s]",
		"DELETE FROM keys WHERE created_at < now() - keep":                 "[0s]",
		"DELETE FROM keys WHERE expires_at < now() - interval '1 hour'":    "[0s]",
	} {
		var got []fmt.Stringer
		for _, statement := range PruneStatements(body) {
			got = append(got, ageOf(statement))
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", body, got, want)
		}
	}
}
