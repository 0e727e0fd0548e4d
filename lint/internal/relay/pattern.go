package relay

import (
	"regexp"
	"sync"
)

// This file holds the regular expressions for normalized SQL, each after an example of a match.

// placeholder matches $1, ?, :name, @name, and the byte that stands for an unknown part of the text.
const placeholder = `(?:\$\d+|\?|[:@]\w+|\x00)`

// Conditions.
var (
	// id = $1
	byKey = &pattern{expr: `\b(?:\w*id|seq\w*) ?(?:= ?(?:any ?\( ?)?|in ?\(? ?)` + placeholder}
	// id = $1, as the only condition
	onlyKey = &pattern{expr: `^ ?(?:\w+\.)?\w*id ?(?:= ?(?:any ?\( ?)?|in ?\(? ?)` + placeholder + `[ );]*$`}
	// created_at <, which selects old rows
	byAge = &pattern{expr: `\binterval\b|(?:_at|_on|time\w*|date|created|\bts) ?<`}
	// sent_at is null; one of the submatches is the column
	stateFilter = &pattern{expr: `\b(\w+) is (?:null|false|not true)|\bnot (\w+)|\b(\w+) ?(?:=|<>|!=| in ?\() ?(?:false|0|'[^']*')|\b(\w*stat(?:us|e)) ?(?:=|<>|!=| in\b)`}
	// is not null, which may select the rows that are done
	doneFilter = &pattern{expr: `\bis (?:not null|true)|= ?true|\w*stat(?:us|e) ?(?:=| in\b)`}
	// id > $1; the submatch is the column
	greater = &pattern{expr: `\b(\w+) ?\)? ?>=? ?(?:\(? ?` + placeholder + `|(?:coalesce ?\( ?)?\( ?select\b)`}
	// shard =, or another sign that only one relay takes the events of a key
	ownsKeys = &pattern{expr: `\bnot exists\b|advisory|\b\w*(?:bucket|shard|partition)\w* ?(?:=| in\b)`}
)

// Columns and values.
var (
	// seq, as the whole name of a column
	position = &pattern{expr: `^(?:id|\w+_id|\w*seq\w*|offset|position|ts|timestamp|(?:created|occurred|inserted)\w*)$`}
	// id, as the whole list of columns
	onlyID = &pattern{expr: `^ ?(?:\w+\.)?(?:id|seq|1) ?;?$`}
	// balance + $1; the submatch is the column
	sum = &pattern{expr: `^(?:\w+\.)?(\w+) ?[+-] ?` + placeholder}
	// coalesce(balance, 0); the submatch is the column
	orZero = &pattern{expr: `\b(?:coalesce|ifnull) ?\( ?([\w.]+) ?, ?0 ?\)`}
)

// Clauses.
var (
	// set a = 1 where; the submatch is the list of assignments
	setClause = &pattern{expr: `\b(?:set|key update) (.*?)(?: where | from | returning |$)`}
	// into t (a, b) values …; the submatches are the columns and the rest
	inserted = &pattern{expr: `\binto [^(]+\(([^)]*)\)(.*)`}
	// insert into outbox_archive
	removal = &pattern{expr: `\bdelete\b|\binsert into \S*(?:archive|history)`}
	// select count from, in a text without its parentheses; such a statement selects no payload
	noPayload = &pattern{expr: `\b(?:delete|insert)\b|\bselect count from\b`}
	// for update of o; the submatch is the alias
	lockedAlias = &pattern{expr: `\bfor (?:no key )?update of (\w+)`}
)

// A pattern is compiled on first use, so that no work is done before main.
type pattern struct {
	expr     string
	once     sync.Once
	compiled *regexp.Regexp
}

func (p *pattern) regexp() *regexp.Regexp {
	p.once.Do(func() { p.compiled = regexp.MustCompile(p.expr) })
	return p.compiled
}
