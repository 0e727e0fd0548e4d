package store

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
)

// A backup is JSON Lines: a header, the records, and the SHA-256 of all lines before the last.
type (
	backupHeader struct {
		Format int `json:"evctlRegistryBackup"`
	}
	backupRecord struct {
		Key
		Value json.RawMessage `json:"value"`
	}
	backupTrailer struct {
		SHA256 string `json:"sha256"`
	}
)

// Backup writes a consistent copy of a store, which a server may be using.
func Backup(ctx context.Context, location string, w io.Writer) (err error) {
	s, err := connect(location, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	h, err := readHead(ctx, s.db, selectHead)
	if errors.Is(err, ErrDiverged) {
		return errors.New("the database holds no registry")
	} else if err != nil {
		return fmt.Errorf("read the store: %w", err)
	}
	return WriteBackup(w, h.format, func(write func(Record) error) error {
		_, err := scan(ctx, s.db, 0, write)
		return err
	})
}

// WriteBackup writes a backup of the records that each passes to its argument.
func WriteBackup(w io.Writer, format int, each func(write func(Record) error) error) error {
	sum, out := sha256.New(), bufio.NewWriter(w)
	lines := json.NewEncoder(io.MultiWriter(out, sum))
	lines.SetEscapeHTML(false)
	if err := lines.Encode(backupHeader{format}); err != nil {
		return err
	}
	err := each(func(r Record) error {
		if r.Value == "" {
			return nil
		}
		return lines.Encode(backupRecord{r.Key, json.RawMessage(r.Value)})
	})
	if err != nil {
		return err
	}
	if err := lines.Encode(backupTrailer{hex.EncodeToString(sum.Sum(nil))}); err != nil {
		return err
	}
	return out.Flush()
}

// Restore fills an empty store with the records of a backup, completely or not at all. A store that has
// ever issued an id is not empty, so a restore cannot lower a counter.
func Restore(ctx context.Context, location string, records []Record) (err error) {
	s, err := Open(ctx, location)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	_, err = s.Write(ctx, Position{}, func(existing Changes) ([]Record, error) {
		if slices.ContainsFunc(existing.Records, func(r Record) bool { return r.Value != "" }) {
			return nil, errors.New("the store is not empty: restore into a new directory or database")
		}
		return records, nil
	})
	return err
}

// Limits of a line of a backup, in bytes. JSON escapes can make a record six times its request.
const (
	maxHeader = 4 << 10
	maxRecord = 64 << 20
)

// readLine stops at a line that is over the limit, and returns none of it.
func readLine(r *bufio.Reader, limit int) (line []byte, _ error) {
	var parts [][]byte
	for size := 0; size <= limit; {
		part, err := r.ReadSlice('\n')
		parts, size = append(parts, bytes.Clone(part)), size+len(part)
		if err == nil || err == io.EOF {
			return bytes.Join(parts, nil), nil
		} else if err != bufio.ErrBufferFull {
			return nil, err
		}
	}
	return nil, nil
}

// ReadBackup accepts CRLF line ends and a byte order mark, which a transfer may have added.
func ReadBackup(backup io.Reader) (records []Record, err error) {
	r, sum := bufio.NewReader(backup), sha256.New()
	for number, limit := 1, maxHeader; ; number, limit = number+1, maxRecord {
		line, err := readLine(r, limit)
		if err != nil {
			return nil, err
		}
		line = bytes.TrimRight(bytes.TrimPrefix(line, []byte("\uFEFF")), "\r\n")
		var entry struct {
			backupHeader
			backupRecord
			backupTrailer
		}
		err = json.Unmarshal(line, &entry)
		switch {
		case number == 1 && (err != nil || entry.Format == 0):
			return nil, errors.New("line 1: this is not a backup of an evctl registry")
		case number == 1:
			if err := checkFormat(entry.Format, Format); err != nil {
				return nil, err
			}
		case err == nil && entry.SHA256 != "":
			if _, err := r.Peek(1); err != io.EOF || entry.SHA256 != hex.EncodeToString(sum.Sum(nil)) {
				return nil, fmt.Errorf("line %d: the backup does not match its checksum; nothing was restored", number)
			}
			return records, nil
		case err != nil || entry.Kind == "" || entry.Value == nil:
			return nil, fmt.Errorf("line %d: the backup is truncated or damaged; nothing was restored", number)
		default:
			records = append(records, Record{entry.Key, string(entry.Value)})
		}
		sum.Write(append(line, '\n'))
	}
}
