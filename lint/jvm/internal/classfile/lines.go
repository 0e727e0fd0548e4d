package classfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A lineRange is a range of artificial line numbers. Kotlin numbers the code of an inline
// function with lines beyond the end of the calling file.
type lineRange struct {
	first, count int
	call         int // the line that calls the inline function
}

// readInlinedLines reads the stratum KotlinDebug of a source map (JSR 45). An entry has the form
// CALL[#FILE][,REPEAT]:FIRST[,INCREMENT], and maps REPEAT×INCREMENT lines from FIRST on to the line CALL.
func readInlinedLines(sourceMap string) (ranges []lineRange) {
	_, stratum, _ := strings.Cut(sourceMap, "*S KotlinDebug")
	entry := regexp.MustCompile(`(?m)^(\d+)(?:#\d+)?(?:,(\d+))?:(\d+)(?:,(\d+))?$`)
	number := func(digits string) int {
		n, _ := strconv.Atoi(digits) // an absent count is 1
		return max(n, 1)
	}
	for _, m := range entry.FindAllStringSubmatch(stratum, -1) {
		callLine, repeat, first, increment := number(m[1]), number(m[2]), number(m[3]), number(m[4])
		ranges = append(ranges, lineRange{first: first, count: repeat * increment, call: callLine})
	}
	slices.SortFunc(ranges, func(a, b lineRange) int { return a.first - b.first })
	return ranges
}

// sourceLine translates a line number of the class file to a line of the source file.
// A line of inlined code becomes the line of the call. Any other line stays as it is.
func (c *Class) sourceLine(line int) int {
	// The search for line+1 counts the ranges that begin at or before the line. Only the last of them is tried.
	begun, _ := slices.BinarySearchFunc(c.inlined, line+1, func(r lineRange, line int) int { return r.first - line })
	if begun == 0 {
		return line
	}
	if last := c.inlined[begun-1]; line-last.first < last.count {
		return last.call
	}
	return line
}
