package wrap

import (
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// A piece is text that stays on one line.
type piece struct {
	gap, text    string // the gap comes first, and a line break replaces it
	continuation string // ends the previous line, if the piece starts a line
	reserve      string // must fit behind the piece
}

func (p piece) plain() string { return ansi.Strip(p.text) }

var (
	// A word that starts with "::" belongs to the previous one: at the start of a line, GitHub's runner would act on it.
	word      = regexp.MustCompile(`( *)([^ ]+(?: [\pZ]*::[^ ]*)*)`)
	program   = regexp.MustCompile("^[(`]?(evctl|git|go|curl|kcat|chmod|pre-commit)$")
	proseWord = regexp.MustCompile(`^[a-z']+[,;:.)]*$`)
	clauseEnd = regexp.MustCompile("([,;:)`]|[^.]\\.)$")
	// jsonPart matches compact JSON up to a comma or colon outside a string.
	jsonPart = regexp.MustCompile(`(?:"(?:[^"\\]|\\.)*"|[^,:])*[,:]?`)
)

// pieces splits text at the places where a line may break.
func pieces(text string, width int) (all []piece) {
	var words []piece
	for _, m := range word.FindAllStringSubmatch(text, -1) {
		words = append(words, piece{gap: m[1], text: m[2]})
	}
	for len(words) > 0 {
		n, split := valueLength(words), splitJSON
		if program.MatchString(words[0].plain()) {
			n, split = commandLength(words), splitCommand
		}
		if whole := join(words[:n]); fits(whole.text, width) {
			all = append(all, whole)
		} else {
			all = append(all, split(words[:n])...)
		}
		words = words[n:]
	}
	return all
}

func join(words []piece) piece {
	whole := words[0]
	for _, w := range words[1:] {
		whole.text += w.gap + w.text
	}
	return whole
}

// maxValue limits the search for a closing bracket or quote, in words.
const maxValue = 100

// valueLength counts the words of a value in brackets, with the key before it. Other text gives 1.
func valueLength(words []piece) int {
	depth := 0
	for i, w := range words[:min(len(words), maxValue)] {
		text := w.plain()
		depth += strings.Count(text, "{") + strings.Count(text, "[")
		depth -= strings.Count(text, "}") + strings.Count(text, "]")
		isKey := strings.HasSuffix(text, ":") && i+1 < len(words) && strings.IndexAny(words[i+1].plain(), "{[") == 0
		if depth <= 0 && !isKey {
			return i + 1
		}
	}
	return 1
}

// splitJSON splits an event after its commas and colons, which keeps it valid. Other values stay whole.
func splitJSON(words []piece) (parts []piece) {
	whole := join(words)
	if !strings.Contains(whole.text, `{"`) || strings.Contains(whole.text, "::") {
		return []piece{whole}
	}
	for _, text := range jsonPart.FindAllString(whole.text, -1) {
		trimmed := strings.TrimLeft(text, " ")
		parts = append(parts, piece{gap: strings.TrimSuffix(text, trimmed), text: trimmed})
	}
	parts[0].gap = whole.gap
	return parts
}

// maxProse is how many plain words follow each other in a command, as in "registry new orders".
const maxProse = 3

// commandLength counts the words of a command in a sentence. The command ends with its clause, or
// after its last flag, flag value or other argument if prose follows.
func commandLength(words []piece) int {
	end, next, prose := 1, 1, 0
	for next < len(words) {
		text, previous := words[next].plain(), words[next-1].plain()
		isAside := words[next].gap != " " || strings.IndexAny(text, "([") == 0
		if isAside || clauseEnd.MatchString(previous) {
			break
		}
		next += argumentLength(words[next:])
		if !proseWord.MatchString(text) || strings.HasPrefix(previous, "-") {
			end, prose = next, 0
		} else if prose++; prose > maxProse {
			return max(end, maxProse)
		}
	}
	return next
}

// argumentLength counts the words of one shell argument, which are several inside quotes.
func argumentLength(words []piece) int {
	first := words[0].plain()
	at := strings.IndexAny(first, `'"`)
	opensQuote := at == 0 || at > 0 && first[at-1] == '='
	if !opensQuote {
		return 1
	}
	quotes := 0
	closing := slices.IndexFunc(words[:min(len(words), maxValue)], func(w piece) bool {
		quote := first[at : at+1]
		quotes += strings.Count(w.text, quote) - strings.Count(w.text, `\`+quote)
		return quotes%2 == 0
	})
	return max(closing, 0) + 1
}

// splitCommand splits a command into arguments, between which a shell reads on after a backslash.
func splitCommand(words []piece) (arguments []piece) {
	for len(words) > 0 {
		n := argumentLength(words)
		argument := join(words[:n])
		argument.continuation, argument.reserve = ` \`, ` \`
		arguments = append(arguments, argument)
		words = words[n:]
	}
	arguments[0].continuation = ""
	arguments[len(arguments)-1].reserve = ""
	return arguments
}
