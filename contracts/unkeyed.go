package contracts

import (
	"time"

	"github.com/evctl/evctl/contracts/rules"
	"github.com/evctl/evctl/contracts/service"
)

// An Unkeyed is an operation with the mode none.
type Unkeyed struct {
	service.Endpoint
	Writes  string // how the operation is known to write or pay; empty if it is not
	Overdue string // YYYY-MM-DD: the end of its rollout period, if that day has passed
}

func unkeyed(s *service.Service, o Options) (all []Unkeyed) {
	var writers map[string]string
	for _, e := range s.Endpoints() {
		if e.Idempotency.Mode != "none" {
			continue
		}
		if writers == nil {
			writers = rules.Writers(s)
		}
		one := Unkeyed{Endpoint: e, Writes: writers[e.Name()]}
		last := rolloutEnd(o.Adopted, e.Declared.MoneyMoving)
		if !o.Adopted.IsZero() && !o.Now.Before(last.AddDate(0, 0, 1)) {
			one.Overdue = last.Format(time.DateOnly)
		}
		all = append(all, one)
	}
	return all
}
