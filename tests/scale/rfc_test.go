//go:build unix

package scale

import (
	"fmt"
	"syscall"
	"testing"
)

const (
	contractText = "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: %s, owner: \"@orders\"}\nspec:\n  openapi: openapi.yaml\n"
	openAPIText  = "openapi: 3.0.3\ninfo: {title: %s, version: \"1\"}\npaths:\n  /orders:\n    get: {operationId: list, responses: {\"200\": {description: found}}}\n"
)

// BenchmarkContracts runs evctl rfc on 100 and 1,000 services in one Go module. The
// CPU time would grow quadratically if lint loaded the module once per contract.
func BenchmarkContracts(b *testing.B) {
	var cpu, memory [2]float64
	for i, services := range []int{100, 1000} {
		dir := b.TempDir()
		write(b, dir, "evctl.yaml", "version: 1\ncontracts: [\"*/contract.yaml\"]\n")
		write(b, dir, "go.mod", "module example.com/fleet\n\ngo 1.22\n")
		for n := range services {
			name := fmt.Sprint("service", n)
			write(b, dir, name+"/contract.yaml", fmt.Sprintf(contractText, name))
			write(b, dir, name+"/openapi.yaml", fmt.Sprintf(openAPIText, name))
			write(b, dir, name+"/service.go", "package "+name+"\n")
		}
		run(b, dir, "git", "init -q -b main")
		commit(b, dir)
		state := run(b, dir, binary, "rfc")
		cpu[i] = (state.UserTime() + state.SystemTime()).Seconds()
		memory[i] = float64(state.SysUsage().(*syscall.Rusage).Maxrss)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(cpu[1], "cpu-s")
	b.ReportMetric(cpu[1]/cpu[0], "time-ratio")
	b.ReportMetric(memory[1]/memory[0], "memory-ratio")
	if cpu[1] > 12*cpu[0] || memory[1] > 12*memory[0] {
		b.Errorf("CPU seconds %v and memory %v, want at most 12 times as much", cpu, memory)
	}
}
