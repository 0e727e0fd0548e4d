// Package dir is the registry that is a folder: versions of schemas as files,
// published by merging them.
//
// Call [Open] for the files of a file system (the work tree, the index, a
// commit, an embed.FS) and [Published] for what a commit publishes with its
// history. Both give a [Registry], an evctl.Source. [Compare] finds what a
// change must not do to published versions. [New], [Retire] and [Freeze] write
// files.
//
// Versions are files, such as DIR/REGISTRY/SUBJECT/N.json with an optional
// subject.yaml, or the states in git's history of a file edited in place, whose
// subject.yaml is below [Layout.Settings]. Each message of an AsyncAPI or EventBridge
// document is edited in place too. YAML and Avro IDL are converted to JSON when
// they are read. References resolve inside the repository; nothing is fetched. Schemas
// are parsed only as far as references need: other packages check validity and
// compatibility.
package dir
