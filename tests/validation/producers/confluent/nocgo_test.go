//go:build !cgo

package confluent

import "testing"

func TestRecipe(t *testing.T) {
	t.Skip("confluent-kafka-go needs cgo: install a C compiler and run make test-all")
}
