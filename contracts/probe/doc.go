// Package probe is reserved and exports nothing. The command evctl probe tests a running service.
package probe
