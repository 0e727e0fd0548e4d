package dashboard

import (
	"maps"
	"slices"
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
// themselves. Reports of one day are summed up; of a repository the first counts.
func (d *Dashboard) AddTrend(earlier ...Dashboard) {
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
