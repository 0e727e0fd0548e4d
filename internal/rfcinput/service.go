package rfcinput

// A Service holds what was read for one service. service.Service carries one; see
// package hidden.
type Service struct{}
