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
// compatibility. The package internal/naming decides what subjects are called.
//
// # Files edited in place
//
// The versions are the distinct contents on the base branch's first-parent history.
//
//   - A subject was held by its present file, and by each deleted file whose path gives the same
//     subject. Versions that would change a number in evctl.lock are left out.
//   - A file that one commit moves and rewrites is followed by its path.
//   - Referenced files have a history too. A change of those files alone keeps the schema's version
//     number.
//   - A retired entry names each content by its sha256, so the entry survives renumbering. The
//     present content can be retired only with a sunset.
//
// # Messages of documents
//
// Documents that send one definition share its subject. If a name has several definitions, each is
// checked under its document's path, with a warning. The history of a message without a name
// follows its topic and content. A message keeps its history in another document, if the layout
// still matches the earlier document. When two definitions become one, the change is compared with
// both histories. A message that a new finding hides does not count as removed.
//
// # Releases
//
// Annotated tags, lightweight tags and tags on other branches all count, in the order of their
// commit dates. A tag on the change's own commits does not count.
//
//   - A mode without _ALL compares with the highest version, or with a newer tag that contains that
//     version.
//   - A version from another branch counts as removed only if the base branch had it too.
//   - A retirement counts from the commit date of the release that replaced the version.
package dir
