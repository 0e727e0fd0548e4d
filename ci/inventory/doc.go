// Package inventory is internal to evctl: it gathers the data of a dashboard. The package
// checks a whole repository and reads its exceptions, baseline, contracts, schemas and
// history, or reads the JSON of earlier runs.
//
// Call [Gather] with folders and files. What cannot be judged is in the
// dashboard too, with the reason: nothing is left out because it is broken. The
// package draws nothing; see ci/dashboard.
package inventory
