// Package oddity is internal to evctl: it lints one JSON Schema, independently of its
// earlier versions. It finds keywords that are misspelt, and required names that nothing
// declares. Call [Find]. It reports only what is hardly ever meant; whether a document is
// a schema at all is for its metaschema to say.
package oddity
