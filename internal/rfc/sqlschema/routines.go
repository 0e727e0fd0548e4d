package sqlschema

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// A routine is a function, procedure, rule or job that may remove rows.
type routine struct {
	schema, name string // the schema of a job is jobs; its name may be empty
	arguments    string // their types
	position     evctl.Position
	removals     []removal
}

// jobs is no name of a schema.
const jobs = ""

func (a *applier) keep(r routine, found []removal) {
	if r.position, r.removals = a.at, found; len(found) > 0 {
		a.routines = append(a.routines, &r)
	}
}

// routineNamed returns a routine with a name that may be qualified, and the types of its arguments.
func (a *applier) routineNamed(names []string, types []node) routine {
	r := routine{schema: cmp.Or(schemaOf(node{"schemaname": at(names, len(names)-2)}), a.searchPath, "public"), name: at(names, len(names)-1)}
	for _, t := range types {
		r.arguments += lastName(t, "names") + strings.Repeat("[]", min(len(t.list("arrayBounds")), 1)) + ","
	}
	return r
}

func (r routine) is(other *routine) bool {
	return r.schema == other.schema && r.name == other.name && r.arguments == other.arguments
}

// define applies CREATE FUNCTION or CREATE PROCEDURE.
func (a *applier) define(n node, text string) {
	var types []node
	for _, item := range n.list("parameters") {
		if p := item.get("FunctionParameter"); p.text("mode") != "FUNC_PARAM_OUT" && p.text("mode") != "FUNC_PARAM_TABLE" {
			types = append(types, p.get("argType"))
		}
	}
	r := a.routineNamed(n.names("funcname"), types)
	if n.flag("replace") {
		a.routines = slices.DeleteFunc(a.routines, r.is)
	}
	a.keep(r, removals(tokensOf(text), true, 0))
}

// routinesOf returns the routines that DROP or ALTER names.
func (a *applier) routinesOf(object node) []*routine {
	n := object.get("ObjectWithArgs")
	var types []node
	for _, item := range n.list("objargs") {
		types = append(types, item.get("TypeName"))
	}
	named := a.routineNamed(n.names("objname"), types)
	return slices.DeleteFunc(slices.Clone(a.routines), func(r *routine) bool {
		if n.flag("args_unspecified") {
			named.arguments = r.arguments
		}
		return !named.is(r)
	})
}

// schedule follows a statement or DO block that may leave a job or a routine behind. Of those it
// understands the calls of pg_cron with literal arguments. Any other leaves the age of its removals unknown.
func (a *applier) schedule(statement string) {
	lower := strings.ToLower(statement)
	if !slices.ContainsFunc([]string{"cron", "add_job", "retention", "function", "procedure"}, func(word string) bool { return strings.Contains(lower, word) }) {
		return
	}
	tokens := tokensOf(statement)
	if body := slices.IndexFunc(tokens, isString); at(tokens, 0) == "do" && body > 0 {
		tokens = tokensOf(tokens[body][1:])
		if slices.ContainsFunc(tokens, func(t string) bool { return isString(t) && definesLater(tokensOf(t[1:])) }) || createsRoutine(tokens) {
			a.keep(routine{}, removals(tokens, false, 0))
		}
	}
	certain := !hasAny(tokens, "if", "case", "loop", "where", "exception", "return")
	understood := !hasAny(tokens, "add_job", "add_retention_policy", "part_config")
	for i, t := range tokens {
		switch before := at(tokens, i-1); {
		case (t == "cron.schedule" || t == "cron.schedule_in_database") && at(tokens, i+1) == "(":
			understood = a.addJob(arguments(tokens[i+2:]), certain) && understood
		case t == "cron.unschedule" && isString(at(tokens, i+2)) && at(tokens, i+3) == ")":
			a.endJob(tokens[i+2][1:], certain)
		case t == "cron.unschedule", t == "cron.alter_job", t == "cron.job" && (before == "update" || at(tokens, i-2) == "delete"):
			named := slices.ContainsFunc(a.routines, func(r *routine) bool { return r.schema == jobs && slices.Contains(tokens, "'"+r.name) })
			a.doubtJobs(func(name string) bool { return !named || slices.Contains(tokens, "'"+name) })
			understood = understood && t == "cron.unschedule"
		case t == "cron.job" && (before == "into" || before == "copy"):
			understood = false
		}
	}
	if !understood {
		found := removals(tokens, false, 0)
		for _, t := range tokens {
			if isString(t) && sqltext.IsName(t[1:]) && hasAny(tokens[:min(len(tokens), 3)], "part_config") {
				found = append(found, removal{verb: "drop", table: strings.ToLower(t[1:])})
			}
		}
		a.keep(routine{}, found)
	}
}

// definesLater reports whether a string in a DO block creates a routine or a job.
func definesLater(tokens []string) bool {
	return createsRoutine(tokens) || slices.Contains(tokens, "cron.schedule")
}

func createsRoutine(tokens []string) bool {
	for i, t := range tokens {
		if (t == "create" || t == "replace") && (at(tokens, i+1) == "function" || at(tokens, i+1) == "procedure") {
			return true
		}
	}
	return false
}

// addJob applies cron.schedule, and reports whether its command is a literal.
func (a *applier) addJob(list [][]string, certain bool) bool {
	names := []string{"job_name", "schedule", "command", "database", "username", "active"}
	if len(list) == 2 {
		names = names[1:]
	}
	values := map[string]string{}
	for i, value := range list {
		name := at(names, i)
		if mark := at(value, 1) + at(value, 2); len(value) > 3 && (mark == "=>" || mark == ":=") {
			name, value = value[0], value[3:]
		}
		if values[name] = "?"; len(value) == 1 || len(value) == 3 && value[1] == "::" {
			values[name] = value[0]
		}
	}
	var job routine
	if name := values["job_name"]; isString(name) {
		job.name = name[1:]
		a.endJob(job.name, certain)
	}
	if !isString(values["command"]) {
		return false
	}
	a.keep(job, removals(tokensOf(values["command"][1:]), cmp.Or(values["active"], "true") == "true", 0))
	return true
}

func (a *applier) endJob(name string, certain bool) {
	if certain && name != "" {
		a.routines = slices.DeleteFunc(a.routines, routine{name: name}.is)
	}
	a.doubtJobs(func(other string) bool { return other == name })
}

// doubtJobs forgets the ages of jobs that may have been ended or changed.
func (a *applier) doubtJobs(match func(name string) bool) {
	for _, r := range a.routines {
		for i := 0; r.schema == jobs && match(r.name) && i < len(r.removals); i++ {
			r.removals[i].age, r.removals[i].by = 0, nil
		}
	}
}

// arguments splits the tokens after an opening parenthesis at the commas of that call.
func arguments(tokens []string) [][]string {
	list, depth := [][]string{nil}, 0
	for _, t := range extent(tokens) {
		switch {
		case t == "(":
			depth++
		case t == ")":
			depth--
		case t == "," && depth == 0:
			list = append(list, nil)
			continue
		}
		list[len(list)-1] = append(list[len(list)-1], t)
	}
	return list
}
