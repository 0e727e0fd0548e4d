// Package excerpt picks what a message quotes of two long texts. Call [Apart];
// cutting their ends is the caller's.
package excerpt

import "unicode/utf8"

// lead is how much of what two texts have in common is kept, in bytes.
const lead = 20

// Apart returns two texts from a little before the place where they part.
func Apart(a, b string) (string, string) {
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	from := same - lead
	for from > 0 && !utf8.RuneStart(a[from]) {
		from--
	}
	if from <= 0 || a == b {
		return a, b
	}
	return "…" + a[from:], "…" + b[from:]
}
