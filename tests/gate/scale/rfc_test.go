//go:build unix

package scale

import (
	"fmt"
	"strings"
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

// BenchmarkService runs evctl rfc on one service with 300 and 3,000 operations, then migrations.
// The second run finds the migrations in the cache, and must not start the SQL parser.
func BenchmarkService(b *testing.B) {
	const record = "  stores: {db: {migrations: db}}\n  idempotency: {record: {table: records}}\n"
	for _, part := range []string{"operations", "migrations"} {
		b.Run(part, func(b *testing.B) {
			var cold, warm [2]float64
			for i, size := range []int{300, 3000} {
				dir := b.TempDir()
				contract, api := fmt.Sprintf(contractText, "shop"), []string{fmt.Sprintf(openAPIText, "shop")}
				if part == "migrations" {
					contract += record
					write(b, dir, "db/0_records.sql", "CREATE TABLE records (tenant text, endpoint text, key text, fingerprint text NOT NULL, PRIMARY KEY (tenant, endpoint, key));\n")
				}
				for n := range size {
					if part == "migrations" {
						write(b, dir, fmt.Sprintf("db/%d_things.sql", n+1), fmt.Sprintf("CREATE TABLE things%d (id bigint PRIMARY KEY, name text NOT NULL UNIQUE);\n", n))
					} else {
						api = append(api, fmt.Sprintf("  /things%d: {post: {responses: {\"201\": {description: made}}}}\n", n))
					}
				}
				write(b, dir, "evctl.yaml", "version: 1\norg: {adopted: 2099-01-01}\n")
				write(b, dir, "contract.yaml", contract)
				write(b, dir, "openapi.yaml", strings.Join(api, ""))
				run(b, dir, "git", "init -q -b main")
				commit(b, dir)
				cache := "EVCTL_CACHE=" + b.TempDir()
				for _, cpu := range []*float64{&cold[i], &warm[i]} {
					state := run(b, dir, binary, "rfc", cache)
					*cpu = (state.UserTime() + state.SystemTime()).Seconds()
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(cold[1], "cpu-s")
			b.ReportMetric(cold[1]/cold[0], "time-ratio")
			b.ReportMetric(warm[1], "cached-cpu-s")
			b.ReportMetric(warm[1]/warm[0], "cached-time-ratio")
			if cold[1] > 12*cold[0] || warm[1] > 12*warm[0] {
				b.Errorf("CPU seconds %v, and %v with the cache, want at most 12 times as much", cold, warm)
			}
			if part == "migrations" && warm[0] > cold[0]/4 {
				b.Errorf("%.2f CPU seconds with the cache and %.2f without, want less than a quarter", warm[0], cold[0])
			}
		})
	}
}
