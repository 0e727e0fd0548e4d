//go:build !linux

package dist

import "testing"

func checkImage(t *testing.T, _ string) { t.Skip("the image is for Linux") }
