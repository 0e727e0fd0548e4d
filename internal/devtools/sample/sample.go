// Package sample shortens long lists of similar test cases in `make test`, and in the builds that
// repeat the plain build's tests: with the race detector, and with constant messages. Tests only.
package sample

import "os"

// Variable names the environment variable that turns sampling on, with the value 1.
const Variable = "EVCTL_TEST_SAMPLE"

const stride = 5

// Of returns all cases, or their [Fixed] sample if sampling is on.
func Of[T any](cases []T) []T {
	if os.Getenv(Variable) != "1" {
		return cases
	}
	return Fixed(cases)
}

// Fixed returns every fifth case, starting with the first.
func Fixed[T any](cases []T) []T {
	var chosen []T
	for i := 0; i < len(cases); i += stride {
		chosen = append(chosen, cases[i])
	}
	return chosen
}
