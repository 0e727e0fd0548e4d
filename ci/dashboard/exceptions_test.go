package dashboard

import "testing"

func TestAnOwnersNextExpiryIsTheEarliestAhead(t *testing.T) {
	var rows []exceptionRow
	for _, expires := range []Day{"2027-03-31", "2026-11-30", "2027-01-31", "2027-06-30"} {
		e := Exception{Owner: "@pay", Decision: "approved", Filed: "2026-10-01", Expires: expires}
		rows = append(rows, e.row("2026-12-15"))
	}
	if got := byOwner(rows); len(got) != 1 || got[0].Next != "2027-01-31" {
		t.Errorf("got %+v, want one owner whose next expiry is 2027-01-31", got)
	}
}
