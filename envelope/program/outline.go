package program

// An outline tells where the members of the outermost object stand that a program
// read last: to find them once more would take longer than to hash them.
type outline struct {
	Walk                 // without Names if it is not known
	start, end   int     // of the object
	starts, ends [64]int // of the values
}

func (o *outline) open(w *Walk) {
	o.Names = nil
	w.Starts, w.Ends = o.Starts, o.Ends
}

// close notes the object, if all that it holds was noted.
func (o *outline) close(w *Walk, start, end int) {
	if len(w.Names.members) <= len(o.starts) && !w.others {
		o.Names, o.Seen, o.Plain, o.start, o.end = w.Names, w.Seen, w.Plain, start, end
	}
}
