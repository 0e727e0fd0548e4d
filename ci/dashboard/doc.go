// Package dashboard is internal to evctl: it holds the dashboard's data, and writes the
// data as a web page, JSON, Markdown or OpenMetrics. A dashboard shows the open findings,
// waivers, topics, conformance, success metrics and schemas of one repository or of many.
//
// Gather a [Dashboard] for each repository (ci/inventory does), [Join] them and
// hand the result to a writer; [Lookup] finds one by the name a user types. A
// writer is a pure function of the value: it reads no clock, no file and no
// environment, and the same value gives the same bytes. The package judges
// nothing: it counts what others found.
//
// The page, its JSON and evctl rfc count the same operations. A Go handler counts as an operation
// only if it serves none of the others. The author of an accepted break is the author of the commit
// that added the entry, and is empty if the clone lacks that commit.
//
// In a combined report, a pass ends with its evidence, and the waiting time of a pending exception
// comes from the original report. The JSON of evctl check lists only the items that have findings,
// so no requirement holds in it. Under the platform team's settings, the waivers, deadlines and
// business days of a stored report are judged again. Its counts of findings and its verdicts on the
// EXC clauses stay as they were. So does a failure whose exception only the platform team would
// accept. Each day is one point of the trend, and reports of the same day are added up.
package dashboard
