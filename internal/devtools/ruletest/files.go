package ruletest

import (
	"strings"
	"testing/fstest"
)

// Below returns the files of an archive whose names have a prefix, without that prefix.
func Below(prefix string, files map[string][]byte) fstest.MapFS {
	fsys := fstest.MapFS{}
	for name, text := range files {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			fsys[rest] = &fstest.MapFile{Data: text}
		}
	}
	return fsys
}
