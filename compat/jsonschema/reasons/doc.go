// Package reasons is internal to evctl: it finds every independent reason why a reader
// rejects a writer's events. Package search finds only one event.
//
// [Walk] goes through the reader's schema from the top and asks of each
// statement whether some event of the writer breaks it: if none does, the
// statement and all below it are passed over; if one does, the walk goes on
// below, and a statement that nothing below explains is a reason. It enters a
// branch of a union or condition where the writer has one in its place. All questions
// share one search, so most of them are answered from its memory.
//
// [Locate] finds the place in the other schema that speaks of the same values.
//
// Two branches are matched if they have the same tag, reference, type or condition, or if each is
// the only branch besides null. Other branches are matched by order or by shared properties. A
// change inside matched branches is reported at its keyword. Any other change is reported for the
// whole union or condition.
package reasons
