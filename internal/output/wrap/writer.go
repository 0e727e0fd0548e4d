package wrap

import (
	"io"
	"strings"
	"sync"
)

// A Writer wraps each line that is written to it. It is safe for concurrent use.
// Data such as JSON must go to [Raw].
type Writer struct {
	To    io.Writer
	Width int // 0 passes all bytes on unchanged
	// Prompts passes an unfinished line on at once. Otherwise the line waits for its end, or for Flush.
	Prompts bool

	mu         sync.Mutex
	unfinished string
}

func (w *Writer) Write(p []byte) (int, error) {
	if w.Width == 0 {
		return w.To.Write(p)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	lines := strings.Split(w.unfinished+string(p), "\n")
	if last := len(lines) - 1; !w.Prompts {
		w.unfinished, lines[last] = lines[last], ""
	}
	for i, text := range lines {
		lines[i] = Line(text, w.Width)
	}
	if _, err := io.WriteString(w.To, strings.Join(lines, "\n")); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Flush writes a last line that has no line break.
func (w *Writer) Flush() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.unfinished == "" {
		return nil
	}
	_, err := io.WriteString(w.To, Line(w.unfinished, w.Width))
	w.unfinished = ""
	return err
}

// Raw returns the writer behind a [Writer], and any other writer as it is.
func Raw(w io.Writer) io.Writer {
	if wrapping, ok := w.(*Writer); ok {
		return wrapping.To
	}
	return w
}

// Width returns the width that w wraps at, or 0.
func Width(w io.Writer) int {
	if wrapping, ok := w.(*Writer); ok {
		return wrapping.Width
	}
	return 0
}
