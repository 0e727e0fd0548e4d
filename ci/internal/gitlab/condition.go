package gitlab

import (
	"regexp"
	"strings"
)

// An answer is ordered so that min is "and", and max is "or".
type answer int

const (
	no answer = iota
	maybe
	yes
)

func answerOf(holds bool) answer {
	if holds {
		return yes
	}
	return no
}

func (a answer) not() answer { return yes - a }

// An event is a push to a branch with an open merge request, as one kind of pipeline sees it, or a schedule.
type event struct {
	refs      []string // the names that match in only and except
	variables map[string]string
}

// Values that are set, and whose text is not known. The two differ from each other.
const (
	someText   = "\x00"
	baseBranch = "\x00base"
)

func request() event {
	return newEvent("merge_request_event", "", someText, "merge_requests")
}

func branch() event { return newEvent("push", someText, "", "branches", "pushes") }

func newEvent(source, branch, request string, refs ...string) event {
	return event{refs: refs, variables: map[string]string{
		"$CI_PIPELINE_SOURCE": source, "$CI_COMMIT_BRANCH": branch, "$CI_COMMIT_TAG": "", "null": "",
		"$CI_COMMIT_REF_NAME": someText, "$CI_DEFAULT_BRANCH": baseBranch, "$CI_OPEN_MERGE_REQUESTS": someText,
		"$CI_MERGE_REQUEST_ID": request, "$CI_MERGE_REQUEST_IID": request,
	}}
}

var token = regexp.MustCompile(`"[^"]*"|'[^']*'|/(?:\\.|[^/])*/\w*|\$?\w+|&&|\|\||[=!][=~]|\S`)

// evaluate computes the if of a rule.
func (e event) evaluate(condition string) answer {
	const maxTokens = 1000
	tokens := token.FindAllString(condition, maxTokens)
	if len(tokens) == maxTokens {
		return maybe
	}
	return e.evaluateTokens(tokens)
}

func (e event) evaluateTokens(tokens []string) answer {
	if left, right, ok := cut(tokens, "||"); ok {
		return max(e.evaluateTokens(left), e.evaluateTokens(right))
	}
	if left, right, ok := cut(tokens, "&&"); ok {
		return min(e.evaluateTokens(left), e.evaluateTokens(right))
	}
	switch n := len(tokens); {
	case n > 2 && tokens[0] == "(" && tokens[n-1] == ")":
		return e.evaluateTokens(tokens[1 : n-1])
	case n == 1:
		return e.equal(tokens[0], "null").not()
	case n == 3 && tokens[1] == "==":
		return e.equal(tokens[0], tokens[2])
	case n == 3 && tokens[1] == "=~": // a pattern is taken to need some text
		return min(maybe, e.equal(tokens[0], "null").not())
	case n == 3 && tokens[1] == "!=":
		return e.equal(tokens[0], tokens[2]).not()
	}
	return maybe
}

// cut splits at the first operator outside parentheses.
func cut(tokens []string, operator string) (left, right []string, found bool) {
	depth := 0
	for i, t := range tokens {
		switch {
		case t == "(":
			depth++
		case t == ")":
			depth--
		case t == operator && depth == 0:
			return tokens[:i], tokens[i+1:], true
		}
	}
	return nil, nil, false
}

func (e event) equal(left, right string) answer {
	a, knowsA := e.value(left)
	b, knowsB := e.value(right)
	isTopic := left == "$CI_COMMIT_BRANCH" || left == "$CI_COMMIT_REF_NAME"
	if isTopic && knowsB && a != b { // a branch that a rule names is a base branch
		return no
	}
	oneIsOpen := strings.HasPrefix(a, someText) != strings.HasPrefix(b, someText)
	if !knowsA || !knowsB || oneIsOpen && a != "" && b != "" {
		return maybe
	}
	return answerOf(a == b)
}

func (e event) value(operand string) (text string, known bool) {
	if text = strings.Trim(operand, `"'`); text != operand {
		return text, text != "" // an empty text differs from a variable that is not set
	}
	text, known = e.variables[operand]
	return text, known
}
