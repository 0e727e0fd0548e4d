package dashboard

import (
	"fmt"
	"slices"
	"strings"
)

// A tone says how a number or a row feels; it never stands without words.
type tone string

const (
	good tone = "good"
	note tone = "note"
	warn tone = "warn"
	bad  tone = "bad"
	mute tone = "mute"
)

// share words a part of a whole, "7 of 9", or says that there is none.
func share(part, whole int, none string) string {
	if whole == 0 {
		return none
	}
	return fmt.Sprintf("%d of %d", part, whole)
}

// commaList joins the texts that are not empty.
func commaList(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), ", ")
}

// or returns a text, or what stands for one that is not known.
func or(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}
