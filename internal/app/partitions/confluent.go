package partitions

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"

	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// confluentRows joins row n of the values with row n of the keys and of the headers.
type confluentRows struct {
	values, keys, headers *table // keys and headers may be nil
	keyColumn             string
	headerColumn          headerColumn
	learned               About
}

func openConfluent(p *Partition, f File) (rows, error) {
	r := &confluentRows{}
	for _, o := range append([]bucket.Object{f.Object}, f.Beside...) {
		_, _, extensions, _ := parseSink(o.Name, "+")
		into, form := &r.values, jsonDocuments
		switch extensions[0] {
		case keysFile:
			into, form = &r.keys, jsonLines
		case headersFile:
			into, form = &r.headers, jsonLines
		}
		if slices.Contains(extensions, "bin") {
			form = rawLines
		}
		if *into != nil { // the same rows in a second format
			continue
		}
		t, err := openTable(p.bucket, o, func([]byte) textForm { return form })
		if err != nil && into != &r.values {
			err = fmt.Errorf("%s: %w", path.Base(o.Name), err)
		}
		if err != nil {
			r.Close()
			return nil, err
		}
		*into = t
	}
	if r.values == nil {
		r.Close()
		return nil, errors.New("the file of values is missing beside it")
	}
	r.learned, r.headerColumn = r.learn(), headerColumn{table: r.headers, settings: p.Headers}
	return r, nil
}

func (r *confluentRows) about() About { return r.headerColumn.describe(r.learned) }

func (r *confluentRows) learn() About {
	values := r.values.sample("")
	lacks := Offsets | Times | r.values.learnValues("", values)
	if r.keys == nil {
		lacks |= Keys
	} else {
		if r.keys.parquet { // a row is a record, so the key has a column
			r.keyColumn = "key"
		}
		lacks |= r.keys.learnKeys(r.keyColumn, r.keys.sample(r.keyColumn), func(n int) []byte { text, _ := values(n); return r.values.cell("", text) })
	}
	if r.headers == nil {
		lacks |= Headers
	} else {
		lacks |= Form
	}
	if _, plain := r.values.binary[""]; r.values.binary != nil && !plain {
		lacks |= Bytes
	}
	return About{Lacks: lacks, Bare: r.keys == nil && r.headers == nil && r.values.isBare()}
}

func (r *confluentRows) next() (record kafka.Record, err error) {
	value, err := r.values.next()
	if err != nil && err != io.EOF {
		return record, r.values.at(err)
	}
	key, keyErr := r.rowBeside(r.keys, keysFile, err)
	headers, headersErr := r.rowBeside(r.headers, headersFile, err)
	if err := cmp.Or(keyErr, headersErr, err); err != nil {
		return record, r.values.at(err)
	}
	record.Value = r.values.cell("", value)
	if r.keys != nil {
		if r.keyColumn != "" {
			key = member(key, r.keyColumn)
		}
		record.Key = r.keys.cell(r.keyColumn, key)
	}
	if r.headers != nil {
		err = r.headerColumn.read(&record, headerCell(headers))
	}
	return record, r.values.at(err)
}

// rowBeside returns the next row of a table, which may be nil. The table must end
// where the values do: ended is io.EOF there.
func (r *confluentRows) rowBeside(t *table, kind string, ended error) ([]byte, error) {
	if t == nil {
		return nil, nil
	}
	switch row, err := t.next(); {
	case err == ended:
		return row, nil
	case err == nil || err == io.EOF:
		cause := ""
		if err == nil && t.raw || err == io.EOF && r.values.raw { // the longer file
			cause = "; a .bin file cannot be read if its values or keys have line breaks"
		}
		return nil, fmt.Errorf("the file of %s has a different number of rows%s", kind, cause)
	default:
		return nil, fmt.Errorf("the file of %s: %w", kind, err)
	}
}

// member returns a member of a JSON object, or nil.
func member(object []byte, name string) (value []byte) {
	_ = jsondoc.EachMember(object, func(n string, text []byte) { // anything else has no members
		if n == name {
			value = text
		}
	})
	return value
}

func (r *confluentRows) Close() error {
	for _, t := range []*table{r.values, r.keys, r.headers} {
		if t != nil {
			t.Close()
		}
	}
	return nil
}
