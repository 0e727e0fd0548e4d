// Package server tests evctl registry serve from outside, as processes and over HTTP: races,
// crashes, faults and speed. make server-trials runs larger sizes, make bench-server the benchmarks.
package server
