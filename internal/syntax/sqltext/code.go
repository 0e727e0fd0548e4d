package sqltext

import (
	"slices"
	"strings"
)

// builtIn are the keywords, types and functions that stand before a parenthesis and change no table.
const builtIn = `select from join where and or not in exists any all some as on using values over filter by when then else case
	union except intersect lateral distinct having limit offset array row is like between materialized with within group
	cast varchar char numeric decimal timestamp interval count sum min max avg coalesce nullif greatest least ifnull if
	abs round floor ceil mod lower upper length concat trim substring replace left right extract md5 sha256 encode decode
	now date date_trunc clock_timestamp unix_timestamp version database current_database current_schema current_setting set_config
	nextval currval setval lastval last_insert_id last_insert_rowid changes found_rows gen_random_uuid uuid random
	hashtext hashtextextended get_lock release_lock sleep unnest generate_series row_number`

// RunsCode reports whether a text is a DO block, or a query that calls a function which is
// not known to be built in. Such code may write.
func RunsCode(text string) bool {
	words, verb := scan(text), Read(text).Verb
	if len(words) > 0 && words[0] == "do" {
		return true
	}
	for i := 1; verb == Select && i+1 < len(words); i++ {
		name := strings.TrimPrefix(words[i], `"`)
		if words[i+1] == "(" && isName(name) && !slices.Contains([]string{"as", "with", "recursive"}, words[i-1]) && !isBuiltIn(name) {
			return true
		}
	}
	return false
}

func isBuiltIn(name string) bool {
	return slices.Contains(strings.Fields(builtIn), name) || strings.HasSuffix(name, "_agg") ||
		slices.ContainsFunc([]string{"pg_", "to_", "json_", "jsonb_", "array_", "txid_"}, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}
