// Package oddity is a linter for one JSON Schema, independent of its earlier
// versions. It finds keywords that are misspelt, and required names that nothing
// declares. Call [Find]. It reports only what is hardly ever meant; whether a
// document is a schema at all is for its metaschema to say.
package oddity
