package dashboard

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/internal/listing"
)

// A Point counts the mutating operations of the fleet on one day.
type Point struct {
	Day        Day `json:"day"`
	Services   int `json:"services"`
	Operations int `json:"operations"`
	Comply     int `json:"comply"`
	Fail       int `json:"fail"`
	// Incomplete says that a repository could not be checked on that day.
	Incomplete bool `json:"incomplete,omitempty"`
}

// AddTrend adds a point for each earlier day of some reports, and the points that they hold
// themselves. Reports of one day are summed up; of a repository the first counts. AddTrend also continues the History.
func (d *Dashboard) AddTrend(earlier ...Dashboard) {
	d.continueHistory(earlier)
	points, days := map[Day]Point{}, map[Day]*Dashboard{}
	type judged struct {
		day        Day
		repository string
	}
	first := map[judged]int{}
	for i, e := range earlier {
		for _, p := range e.Trend {
			points[p.Day] = p
		}
		if days[e.Day] == nil {
			days[e.Day] = &Dashboard{Day: e.Day}
		}
		days[e.Day].Repositories = append(days[e.Day].Repositories, e.Repositories...)
		for _, s := range e.Services {
			if from, seen := first[judged{e.Day, s.Repository}]; !seen || from == i {
				first[judged{e.Day, s.Repository}], days[e.Day].Services = i, append(days[e.Day].Services, s)
			}
		}
	}
	for day, e := range days {
		points[day] = e.point()
	}
	for _, p := range d.Trend {
		if _, has := points[p.Day]; !has {
			points[p.Day] = p
		}
	}
	d.Trend = nil
	for _, day := range slices.Sorted(maps.Keys(points)) {
		if day < d.Day {
			d.Trend = append(d.Trend, points[day])
		}
	}
}

func (d *Dashboard) point() Point {
	var sum operationCounts
	for _, s := range d.Services {
		sum = sum.plus(countOperations(s.card(), s.Mutating, false))
	}
	return Point{d.Day, len(d.Services), sum.Total, sum.Comply, sum.Fail, len(d.unchecked()) > 0}
}

const maxTrendRows = 6

// trendRows returns evenly chosen points, from the first to the dashboard's own.
func (d *Dashboard) trendRows() (rows []Point) {
	if len(d.Trend) == 0 {
		return nil
	}
	points := append(slices.Clip(d.Trend), d.point())
	n := min(len(points), maxTrendRows)
	for i := range n {
		rows = append(rows, points[i*(len(points)-1)/(n-1)])
	}
	return rows
}

// continueHistory compares each repository with its earlier reports. An unchecked repository keeps its last history.
func (d *Dashboard) continueHistory(earlier []Dashboard) {
	reports := append(where(earlier, func(e Dashboard) bool { return e.Day <= d.Day }), *d)
	slices.SortStableFunc(reports, func(a, b Dashboard) int { return cmp.Compare(a.Day, b.Day) })
	latest := map[string]listing.History{}
	for _, e := range reports {
		for _, h := range e.History {
			if before, ok := latest[h.Repository]; ok && h.Changes == nil {
				h = e.compare(before, h)
			}
			latest[h.Repository] = h
		}
	}
	d.History = nil
	for _, r := range where(d.Repositories, func(r Repository) bool { return latest[r.Name].Repository != "" }) {
		d.History = append(d.History, latest[r.Name])
	}
}

// compare returns now with its changes. A finding that may only be hidden stays for a week, so that its return is not new.
func (d *Dashboard) compare(before, now listing.History) listing.History {
	now.Changes = where(before.Changes, d.isRecent)
	record := func(change string, t listing.Tracked) {
		now.Changes = append(now.Changes, listing.Tracked{Change: change, Day: string(d.Day), Rule: t.Rule, Kind: t.Kind, Location: t.Location})
	}
	gone, added := before.Findings, now.Findings
	for key := range len(listing.Tracked{}.Keys) {
		gone, added = unpaired(gone, added, key), unpaired(added, gone, key)
	}
	for _, t := range where(added, func(t listing.Tracked) bool { return !t.Settled }) {
		record("new", t)
	}
	hasNewLimit := func(scope string) bool {
		return slices.ContainsFunc(now.Limits[scope], func(limit string) bool { return !slices.Contains(before.Limits[scope], limit) })
	}
	for _, t := range gone {
		isRead := len(t.Scopes) > 0 && now.Limits[t.Scopes[0]] != nil && !slices.ContainsFunc(t.Scopes, hasNewLimit)
		if isRead && !t.Settled {
			record("repaired", t)
		} else if d.isRecent(t) {
			t.Settled = true
			now.Findings = append(slices.Clip(now.Findings), t)
		}
	}
	return now
}

// unpaired returns the findings that are left when each of the others takes one with the same key.
func unpaired(findings, others []listing.Tracked, key int) []listing.Tracked {
	free := map[string]int{}
	for _, t := range others {
		free[t.Keys[key]]++
	}
	return where(findings, func(t listing.Tracked) bool {
		free[t.Keys[key]]--
		return free[t.Keys[key]] < 0
	})
}

func (d *Dashboard) isRecent(t listing.Tracked) bool {
	age, _ := Day(t.Day).To(d.Day)
	return age >= 0 && age < 7
}

// Recent says what is new and what was repaired, or returns "".
func (p page) Recent() string {
	var parts []string
	for _, change := range []string{"new", "repaired"} {
		var names []string
		kinds := map[string]int{}
		for _, h := range p.History {
			for _, t := range where(h.Changes, func(t listing.Tracked) bool { return t.Change == change && p.isRecent(t) }) {
				names = append(names, h.Repository)
				kinds[t.Kind]++
			}
		}
		if len(names) > 0 {
			counts := commaList(gap(kinds[listing.BreakFinding], "break", "breaks"), gap(kinds[listing.DualWriteFinding], "dual write", "dual writes"),
				gap(kinds[listing.StandardFinding]+kinds[listing.OtherFinding], "other finding", "other findings"))
			parts = append(parts, counts+" "+change+" in "+nameList(names))
		}
	}
	return strings.Join(parts, "; ")
}
