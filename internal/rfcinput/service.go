package rfcinput

import "github.com/evctl/evctl"

// A Service holds what was read for one service. service.Service carries one; see
// package hidden.
type Service struct {
	Code Code
	// UnknownRetries are the retry settings and files that could not be tied to a route.
	UnknownRetries []evctl.Related
}
