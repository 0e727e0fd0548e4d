package probe

import "time"

// Outcome is the verdict of one test on one operation.
type Outcome string

// The outcomes.
const (
	Pass         Outcome = "pass"
	Fail         Outcome = "fail"
	Inconclusive Outcome = "inconclusive" // the test applies, but nothing was proved
	Skipped      Outcome = "skipped"      // the test does not apply to the operation, or was not selected
)

// Counting says how effects were counted.
type Counting string

// The ways to count effects.
const (
	ByGet       Counting = "get"
	BySQL       Counting = "sql"
	ByStub      Counting = "stub"
	ByIDs       Counting = "ids"
	ByResponses Counting = "responses" // only bodies were compared, which does not prove one effect
)

// Report is the output of a run. It holds no secret.
type Report struct {
	Results    []Result `json:"results"` // every test of every operation, in the order of Operations and Tests
	Budget     int      `json:"budget"`
	Spent      int      `json:"spent"`      // the most effects that the requests sent can have had
	Keys       []string `json:"keys"`       // for clean-up
	Incomplete bool     `json:"incomplete"` // the budget or the context ended the run early

	Metrics string `json:"-"` // the outline of the last scrape
}

// Result is the result of one test on one operation.
type Result struct {
	Operation string   `json:"operation"`
	Test      string   `json:"test"`
	Outcome   Outcome  `json:"outcome"`
	Reason    string   `json:"reason"`
	Counted   Counting `json:"counted,omitempty"`
	Rounds    int      `json:"rounds,omitempty"`
	// Events holds the outcome for each event type that P-25 saw in an outbox.
	Events map[string]Outcome `json:"events,omitempty"`
	// Uncounted marks a pass that rests on responses alone, so that it does not prove one effect.
	Uncounted bool `json:"uncounted,omitempty"`
	// Spelling marks a failure in which the guarantee held, but a status, code or header differs from the standard.
	Spelling  bool       `json:"spelling,omitempty"`
	Exchanges []Exchange `json:"exchanges,omitempty"` // of a failure, and of runs that disagreed
	Curl      string     `json:"curl,omitempty"`      // one shell line that repeats the exchanges
}

// Exchange is a request and its response. Headers are "Name: value" lines, and long bodies are cut.
type Exchange struct {
	Method         string   `json:"method"`
	URL            string   `json:"url"`
	RequestHeader  []string `json:"requestHeader"`
	RequestBody    string   `json:"requestBody,omitempty"`
	Status         int      `json:"status,omitempty"`
	ResponseHeader []string `json:"responseHeader,omitempty"`
	ResponseBody   string   `json:"responseBody,omitempty"`
	Error          string   `json:"error,omitempty"`

	Duration time.Duration `json:"-"`
}

// Test describes one test.
type Test struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Clause string `json:"clause"` // the id of the standard's rule that the test is evidence for; empty if none
	Sends  string `json:"sends"`
}

// Plan is what a run would send.
type Plan struct {
	Steps  []Step `json:"steps"`
	Budget int    `json:"budget"`
}

// Step is one test on one operation.
type Step struct {
	Test
	Operation  string   `json:"operation"`
	Requests   []string `json:"requests,omitempty"` // "METHOD URL" of the setup requests and the operation, as templates
	Body       string   `json:"body,omitempty"`
	MaxEffects int      `json:"maxEffects"`       // of one run against a broken server, with setup requests
	NotRun     string   `json:"notRun,omitempty"` // why nothing would be sent
}
