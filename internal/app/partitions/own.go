package partitions

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Own is the layout of evctl archive. Under TOPIC/partition=P/ it has
//
//	FIRST-NEXT-MINTIME-MAXTIME.parquet  records; times in milliseconds since 1970
//	_FIRST-FIRST.begin                  empty: the archive began at this offset
//	_FIRST-NEXT.lost                    an operator's reason for accepting that these offsets are lost
//
// Each run also leaves the empty TOPIC/_reached/partition=P/_NEXT-NEXT.reached, which shows a deleted file at either
// end of the partition, or a deleted folder. It sorts before the files, so a listing that has it has them too.
//
// Query engines pass over names that start with an underscore.
const Own = "evctl"

const reachedFolder = "_reached"

// The version of the format, and the keys of a file's footer.
const (
	version       = 1
	noteVersion   = "evctl.archive.version"
	noteTopic     = "evctl.archive.topic"
	noteTopicID   = "evctl.archive.topic_id"
	notePartition = "evctl.archive.partition"
	noteFirst     = "evctl.archive.first_offset"
	noteNext      = "evctl.archive.next_offset"
	noteRecords   = "evctl.archive.records"
)

// Widths of the numbers in a name.
const (
	offsetDigits = 20
	timeDigits   = 13
)

func parseOwn(path string) (ID, File, bool) {
	parts := strings.Split(path, "/")
	n := len(parts)
	if n < 3 {
		return ID{}, File{}, false
	}
	digits, inPartition := strings.CutPrefix(parts[n-2], "partition=")
	number, err := strconv.ParseUint(digits, 10, 31)
	f, ok := parseOwnName(parts[n-1])
	if f.role == marksReached {
		if n < 4 || parts[n-3] != reachedFolder {
			return ID{}, File{}, false
		}
		n--
	}
	return ID{Root: strings.Join(parts[:n-3], "/"), Topic: parts[n-3], Number: int32(number)}, f, ok && inPartition && err == nil
}

func parseOwnName(name string) (f File, ok bool) {
	stem, ending, _ := strings.Cut(strings.TrimPrefix(name, "_"), ".")
	var numbers [4]int64
	for i, digits := range strings.SplitN(stem, "-", len(numbers)) {
		numbers[i], _ = strconv.ParseInt(digits, 10, 64) // a name that is wrong is not printed back below
	}
	f.First, f.Next = numbers[0], numbers[1]
	switch ending {
	case "begin":
		f.role = marksBegin
	case "reached":
		f.role = marksReached
	case "lost":
		f.role = marksLoss
	default:
		f.MinTime, f.MaxTime = time.UnixMilli(numbers[2]), time.UnixMilli(numbers[3])
	}
	return f, f.First <= f.Next && ownName(f) == name
}

func ownName(f File) string {
	offsets := fmt.Sprintf("%0*d-%0*d", offsetDigits, f.First, offsetDigits, f.Next)
	switch f.role {
	case marksBegin:
		return "_" + offsets + ".begin"
	case marksReached:
		return "_" + offsets + ".reached"
	case marksLoss:
		return "_" + offsets + ".lost"
	}
	// A record without a time has -1, which a name gives as 0.
	return fmt.Sprintf("%s-%0*d-%0*d.parquet", offsets, timeDigits, max(f.MinTime.UnixMilli(), 0), timeDigits, max(f.MaxTime.UnixMilli(), 0))
}
