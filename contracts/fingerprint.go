package contracts

import "strings"

// invalidKey returns the fingerprint key of a contract/invalid finding: its
// message in the released wording, which baselines and exceptions depend on.
// A reworded message needs a line here.
func invalidKey(message string) string {
	return strings.NewReplacer(
		" already; service names must be unique", " already, want one",
		" is listed: list the versions that the service reads", ", want those that it reads",
		" is listed twice", " stands here twice",
		" is not a valid duration: want a value such as", " is no duration, want one like",
		" is not a valid field: want", " is no field, want",
		" is not a valid version: want", " is no version, want",
		"metadata.name is missing", "no name, want the service's",
		"metadata.owner is missing: name the team that owns the service", "no owner, want the team that answers for the service",
		"reads requires events: list the event types that have these fields", "fields of no event, want the event types under events",
		"this entry of clients has no name", "no name, want the client's",
		"this entry of consumes has no topic", "no topic, want the one that is consumed",
		"this entry of publishes has no topic", "no topic, want the one that is published to",
	).Replace(message)
}
