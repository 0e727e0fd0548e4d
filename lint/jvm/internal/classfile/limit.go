package classfile

import "fmt"

// A LimitError says that a file, which may be sound, exceeds a limit of the reader.
type LimitError string

func (e LimitError) Error() string { return string(e) }

// Limitf returns a LimitError with a formatted message.
func Limitf(format string, args ...any) error { return LimitError(fmt.Sprintf(format, args...)) }
