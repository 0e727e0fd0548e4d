package program

import (
	"os"
	"strings"
	"syscall"
	"testing"
)

// Texts lie against pages that cannot be read: a load beyond either end faults.
func TestSIMDScanStaysInTheText(t *testing.T) {
	size := os.Getpagesize()
	pages, err := syscall.Mmap(-1, 0, 3*size, syscall.PROT_NONE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(pages)
	page := pages[size : 2*size]
	if err := syscall.Mprotect(page, syscall.PROT_READ|syscall.PROT_WRITE); err != nil {
		t.Fatal(err)
	}
	check := sameAsWithoutLanes(t)
	for _, text := range simdTexts() {
		text += strings.Repeat(" ", reach)
		for n := range len(text) {
			for _, room := range [][]byte{page[:n], page[size-n:]} {
				copy(room, text)
				check(t, room)
			}
		}
	}
}
