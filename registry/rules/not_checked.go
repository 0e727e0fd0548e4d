package rules

import "github.com/evctl/evctl"

// NotChecked reports a file that evctl should have checked and did not.
var NotChecked = evctl.Rule{
	ID:       "registry/not-checked",
	Severity: evctl.Error,
	Doc: `A file that may be a contract was not checked.

A passing run must mean that every changed contract was checked. The message names
the cause: the file's ending is unknown, its name is no version, or it is reached through
a symbolic link or a submodule. Fix the cause, or list the file under ` + "`exclude`" + ` in evctl.yaml.

For a changed file this is an error that neither the baseline nor ` + "`--new`" + ` hides.
With ` + "`--all`" + `, unchanged files are reported as warnings. A changed schema whose
published versions are all invalid is a warning too: it is compared with nothing.
So is a path under schemas that matches no file.

These files count as schema files:

- files that end in ` + "`.avsc`" + `, ` + "`.avdl`" + `, ` + "`.avpr`" + `, ` + "`.proto`" + `, ` + "`.schema.json`" + ` or ` + "`.schema.yaml`" + `;
- files that a path in ` + "`evctl.yaml`" + ` matches;
- files whose ` + "`$schema`" + ` names a metaschema of JSON Schema or Iglu;
- files that are named like evctl's own files.

A file that only its content shows to be a contract counts
too: JSON Schema without ` + "`$schema`" + `, Avro in a .json file, an AsyncAPI document or
message, or an EventBridge schema.

A file ending in ` + "`.schema`" + ` is read like a .json file. The search skips folders of tests, such as
` + "`test`" + `, ` + "`fixtures`" + `, ` + "`e2e`" + ` or ` + "`Shop.Tests`" + `, and a JSON Schema without ` + "`$schema`" + ` that an OpenAPI document in the
same folder or above refers to. A path can still cover these files. A published subject stays one, and so does
a schema in a folder that had a file of the first list when ` + "`evctl.yaml`" + ` was added. evctl reads both from git's history.

Below a ` + "`.jsonschema-tools.yaml`" + `, the file ` + "`current`" + ` is the source of the versions, and is
not compared. An edit of that file which changes no version is reported by this rule.

In an AsyncAPI document, the rule reports a channel or an operation at a URL, a cycle of
references without a definition, an unknown schema format, and an unquoted ` + "`{{ template }}`" + `.
The finding is an error if the change touches that message, and a warning otherwise. evctl
still compares the other messages.`,
}
