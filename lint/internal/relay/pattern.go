package relay

import (
	"regexp"
	"sync"
)

// This file holds the regular expressions for normalized SQL, with an example beside each alternative.
// Normalized SQL is the result of sqltext.Normalize: it is in lower case, has no comments and no quotes around
// identifiers, and has one space for each run of white space. So " ?" matches any optional white space.

// Fragments of the patterns. None has a submatch.
const (
	// $1, ?, :name, @name, or the byte that stands for an unknown part of the text
	placeholder = `(?:\$\d+|\?|[:@]\w+|\x00)`
	// the optional o. of o.id
	qualifier = `(?:\w+\.)?`
	// status, or delivery_state
	stateName = `\w*stat(?:us|e)`
	// the operator of shard = 1, or of shard in (1, 2)
	equalsOrIn = ` ?(?:=| in\b)`
	// what follows a column that is compared with given values
	equalsGiven = ` ?(?:` +
		`= ?(?:any ?\( ?)?` + // = $1, or = any($1
		`|in ?\(? ?` + // in ($1
		`)` + placeholder
)

// Conditions.
//
// Both stateFilter and doneFilter match status = 'sent', because neither knows what a value means. Neither takes
// precedence: isCleanup applies doneFilter to a delete, and stateColumns applies stateFilter to a read or an update.
var (
	// id = $1, or seq in ($1
	byKey = &pattern{expr: `\b(?:\w*id|seq\w*)` + equalsGiven}
	// id = $1, as the only condition
	onlyKey = &pattern{expr: `^ ?` + qualifier + `\w*id` + equalsGiven + `[ );]*$`}
	// a condition that selects old rows
	byAge = &pattern{expr: `\binterval\b` + // now() - interval '7 days'
		`|(?:_at|_on|time\w*|date|created|\bts) ?<`, // created_at <
	}
	// a condition that may select the pending rows; each alternative has one submatch, the column
	stateFilter = &pattern{expr: `\b(\w+) is (?:null|false|not true)` + // sent_at is null
		`|\bnot (\w+)` + // not sent
		`|\b(\w+) ?(?:=|<>|!=| in ?\() ?(?:false|0|'[^']*')` + // sent = false, or phase = 'new'
		`|\b(` + stateName + `) ?(?:=|<>|!=| in\b)`, // status = $1
	}
	// a condition that may select the rows that are done
	doneFilter = &pattern{expr: `\bis (?:not null|true)` + // sent_at is not null
		`|= ?true` + // sent = true
		`|` + stateName + equalsOrIn, // status = $1
	}
	// a column that must exceed a given or stored value; the submatch is the column
	lowerBound = &pattern{expr: `\b(\w+) ?\)? ?>=? ?(?:` +
		`\(? ?` + placeholder + // id > $1, or (ts, id) > ($1
		`|(?:coalesce ?\( ?)?\( ?select\b` + // id > (select, or id > coalesce((select
		`)`,
	}
	// a sign that only one relay takes the events of a key
	ownsKeys = &pattern{expr: `\bnot exists\b` + // not exists (an earlier event of the key)
		`|advisory` + // pg_try_advisory_xact_lock(key)
		`|\b\w*(?:bucket|shard|partition)\w*` + equalsOrIn, // shard = $1
	}
)

// Columns and values.
var (
	// the whole name of a column that may give a row's position in its table
	positionColumn = &pattern{expr: `^(?:` +
		`id|\w+_id` + // event_id
		`|\w*seq\w*|offset|position` + // sequence_number
		`|ts|timestamp|(?:created|occurred|inserted)\w*` + // created_at
		`)$`,
	}
	// id, as the whole list of columns
	onlyID = &pattern{expr: `^ ?` + qualifier + `(?:id|seq|1) ?;?$`}
	// balance + $1, or balance - $1; the submatch is the column
	columnPlusAmount = &pattern{expr: `^` + qualifier + `(\w+) ?[+-] ?` + placeholder}
	// coalesce(balance, 0); the submatch is the column
	orZero = &pattern{expr: `\b(?:coalesce|ifnull) ?\( ?([\w.]+) ?, ?0 ?\)`}
)

// Clauses.
var (
	// set a = 1 where, or on duplicate key update a = 1; the submatch is the list of assignments
	setClause = &pattern{expr: `\b(?:set|key update) (.*?)(?: where | from | returning |$)`}
	// into t (a, b) values …; the submatches are the columns and the rest
	intoClause = &pattern{expr: `\binto [^(]+\(([^)]*)\)(.*)`}
	// a statement that deletes or archives rows
	removal = &pattern{expr: `\bdelete\b` + // delete from outbox
		`|\binsert into \S*(?:archive|history)`, // insert into outbox_archive
	}
	// a statement that selects no payload, in a text without its parentheses
	noPayload = &pattern{expr: `\b(?:delete|insert)\b` + // delete from outbox
		`|\bselect count from\b`, // what is left of select count(*) from
	}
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
