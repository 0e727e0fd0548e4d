package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// shortLockKey reports an advisory lock whose key is a 32-bit hash.
var shortLockKey = evctl.Rule{
	ID:       "lint/short-lock-key",
	Severity: evctl.Warning,
	Doc: `The key of a PostgreSQL advisory lock is a 32-bit hash, such as ` + "`hashtext`" + `, CRC-32 or FNV-32.

Among 77,000 ids, two have the same 32-bit hash with a probability of one half. Unrelated operations then wait for each
other or deadlock, and ` + "`pg_try_advisory_lock`" + ` fails for an id that nobody has locked.

Use ` + "`hashtextextended(id, 0)`" + `, a 64-bit hash in Go, or a ` + "`bigint`" + ` id. The hash of a constant names a single lock and is
not reported. A key that lint cannot follow, such as one from a channel, is undecided.`,
}

// Regular expressions for normalized SQL.
const (
	// advisoryLock captures the arguments of a lock function, to three levels of parentheses.
	advisoryLock = `pg_(?:try_)?advisory_(?:xact_)?lock(?:_shared)?\s*\(((?:[^()]|\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\))*)\)`
	// shortHash matches a 32-bit hash function, and captures its argument if that is a string literal.
	shortHash      = `\b(?:hashtext|hashint[248]|uuid_hash|crc32c?)\s*\(\s*('[^'\x00]*'\s*\))?|bit\s*\(32\)`
	sqlPlaceholder = `\$\d+|\?`
)

// lockQuestion asks whether the key of an advisory lock has 64 bits.
const lockQuestion link.Question = "lock"

// A keyWidth is the verdict on the key of an advisory lock. A higher value is worse.
type keyWidth int

const (
	wideKey     keyWidth = iota // the key has 64 bits, or the call takes no advisory lock
	untracedKey                 // the key could not be followed to its origin
	shortKey                    // the key is a 32-bit hash
)

func checkShortLockKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	values := provenance.New(p)
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			switch worstLockKey(values, s) {
			case untracedKey:
				p.Answers = append(p.Answers, link.Answer{
					Question: lockQuestion, Position: s.Pos, Subject: f.Subject(),
					Reason: f.Name + " takes an advisory lock whose key could not be followed, and may be a 32-bit hash",
					Remedy: "compute the key where the lock is taken, or pass it as an argument",
				})
			case shortKey:
				finding := shortLockKey.At(s.Pos, "%s takes an advisory lock with a 32-bit hash as its key, so unrelated ids share a lock", f.Name)
				finding.Subject = f.Subject()
				finding.Remedy = "use hashtextextended(id, 0), a 64-bit hash or a bigint id"
				report(finding, link.High)
			}
		}
	}
}

// worstLockKey returns the worst verdict among the advisory locks in the SQL of a call site.
func worstLockKey(values *provenance.Index, s *link.Site) keyWidth {
	statement, ok := provenance.StatementOf(s, "advisory")
	if !ok {
		return wideKey
	}
	worst := wideKey
	for _, match := range values.Pattern(advisoryLock).FindAllStringSubmatchIndex(statement.Text, -1) {
		start, end := match[2], match[3] // the arguments of the lock function
		key := statement.Text[start:end]
		placeholders := values.Pattern(sqlPlaceholder).FindAllStringIndex(key, -1)
		// The hash of a constant names a single lock, so a hash in SQL matters only if its input may vary.
		mayVary := len(placeholders) == 0 // a key without placeholders may come from a column
		for _, placeholder := range placeholders {
			arg := values.Argument(s, statement.Argument(start+placeholder[0]))
			hashedInGo, traced := values.Hash32(arg)
			if hashedInGo {
				return shortKey
			}
			if !traced {
				worst = untracedKey
			}
			isConstant := values.Constant(arg) != ""
			mayVary = mayVary || !isConstant
		}
		if mayVary && hashesInSQL(values, key) {
			return shortKey
		}
	}
	return worst
}

// hashesInSQL reports whether a SQL expression takes a 32-bit hash of something other than a string literal.
func hashesInSQL(values *provenance.Index, expression string) bool {
	hashes := values.Pattern(shortHash).FindAllStringSubmatch(expression, -1)
	return slices.ContainsFunc(hashes, func(match []string) bool {
		literalArgument := match[1]
		return literalArgument == ""
	})
}
