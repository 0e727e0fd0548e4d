package sqlschema

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// connect follows the arguments of psql's \connect.
func (s *Schema) connect(args []string) {
	switch {
	case len(args) == 0 || args[0] == "-":
	case strings.HasPrefix(args[0], "-") || strings.Contains(args[0], "="):
		s.connected = strings.Join(args, " ")
	default:
		s.connected = strings.Trim(args[0], `"';`)
	}
}

// checkDatabase leaves all unknown if a statement defines something in another database than the first did.
func (a *applier) checkDatabase(statement string) {
	switch {
	case a.pinned || a.defined && a.database == a.connected || !changesSchema(statement):
		return
	case a.defined:
		a.unknown("", true, `the migrations use \connect to change several databases; name the migrations of one database`)
	}
	a.database, a.defined = a.connected, true
}

// transaction follows a statement of transaction control. A tool may have begun a transaction
// for the file, so a rollback may undo all since the last commit.
func (a *applier) transaction(kind string) {
	switch strings.TrimPrefix(kind, "TRANS_STMT_") {
	case "BEGIN", "START":
		a.begun = true
	case "COMMIT":
		a.begun, a.uncommitted = false, nil
	case "SAVEPOINT", "RELEASE":
	default:
		a.begun = a.begun && kind == "TRANS_STMT_ROLLBACK_TO"
		a.rollBack("a rollback may undo a change of it")
	}
}

func (a *applier) rollBack(why string) {
	a.unknown(strings.Join(a.uncommitted, "\n"), false, why)
	a.uncommitted = nil
}

// fill records whether a statement on rows leaves a row in its table.
func (s *Schema) fill(verb, statement string) {
	if verb == "insert" || verb == "delete" {
		s.filled[sqltext.Read(statement[:min(len(statement), 200)]).Table] = verb == "insert"
	}
}

// calls leaves unknown a table whose name is the first argument of a routine that no migration defines.
// An extension can move its rows to other tables, as create_hypertable does.
func (a *applier) calls(verb, statement string) {
	const harmless = `setval nextval currval set_config to_regclass format schedule schedule_in_database unschedule
		create_parent create_partition run_maintenance partition_data_time partition_data_id`
	if verb != "select" && verb != "call" && verb != "do" {
		return
	}
	a.createSlots(strings.ToLower(statement))
	call := regexp.MustCompile(`\b(?:select|perform|call)\s+(?:\*\s+from\s+)?(?:\w+\.)?(\w+)\s*\(\s*(?:\w+\s*(?::=|=>)\s*)?'(?:[\w"]+\.)?([\w"]+)'`)
	for _, m := range call.FindAllStringSubmatch(strings.ToLower(statement), -1) {
		if !strings.HasPrefix(m[1], "pg_") && !slices.Contains(strings.Fields(harmless), m[1]) {
			why := "the effect of " + m[1] + " on it is not known; review the call and file an exception"
			a.gaps = append(a.gaps, gap{Problem: Problem{a.at, why}, text: m[2], routine: m[1]})
		}
	}
}
