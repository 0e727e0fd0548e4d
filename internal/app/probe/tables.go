package probe

import (
	"context"
	_ "embed"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/rfc/sqlschema"
)

//go:embed tables.sql
var tablesQuery string

const (
	routinesQuery = `SELECT p.oid::regprocedure::text, coalesce(nullif(p.prosrc, ''), pg_get_functiondef(p.oid))
		FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
		WHERE p.prokind IN ('f', 'p') AND n.nspname !~ '^(pg_|information_schema$)' ORDER BY 1`
	hasJobsQuery = `SELECT EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
		WHERE n.nspname = 'cron' AND c.relname = 'job' AND has_schema_privilege(n.oid, 'usage') AND has_table_privilege(c.oid, 'select'))`
	jobsQuery = `SELECT 'job ' || jobid, command FROM cron.job WHERE active ORDER BY jobid`
)

// definitions returns the schema of the database as the text of a migration. It keeps no string of a
// check or an index and no text of a routine, because each may hold a credential.
func (d *database) definitions(ctx context.Context) (string, error) {
	tx, err := d.begin(ctx, pgx.RepeatableRead)
	if err != nil {
		return "", err
	}
	defer tx.Conn().Close(ctx)
	rows, _ := tx.Query(ctx, tablesQuery) // the rows hold the error
	statements, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return "", err
	}
	quoted := regexp.MustCompile(`"[^"]*"|'[^']*'`)
	for i, statement := range statements {
		if !strings.HasPrefix(statement, "CREATE PUBLICATION") {
			statements[i] = quoted.ReplaceAllStringFunc(statement, withoutString)
		}
	}
	queries, hasJobs := []string{routinesQuery}, false
	if err := tx.QueryRow(ctx, hasJobsQuery).Scan(&hasJobs); err != nil {
		return "", err
	} else if hasJobs {
		queries = append(queries, jobsQuery)
	}
	for _, query := range queries {
		var name, body string
		rows, _ := tx.Query(ctx, query)
		if _, err := pgx.ForEachRow(rows, []any{&name, &body}, func() error {
			if prunes := sqlschema.PruneStatements(body); len(prunes) > 0 {
				statements = append(statements, fmt.Sprintf("CREATE PROCEDURE %s() LANGUAGE sql AS $prune$ %s $prune$;", pgx.Identifier{name}.Sanitize(), strings.Join(prunes, "; ")))
			}
			return nil
		}); err != nil {
			return "", err
		}
	}
	return strings.Join(statements, "\n"), nil
}

func withoutString(quoted string) string {
	if quoted[0] == '"' {
		return quoted
	}
	return "''"
}
