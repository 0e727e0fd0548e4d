// Package probe tests evctl probe against servers whose behaviour is known: one that follows the
// standard, and mutants of it with one defect each. The servers share no code with the probe.
//
// EVCTL_PROBE_RUNS sets how often each server is probed; make probe-trials sets it.
package probe
