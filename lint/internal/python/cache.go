package python

import (
	"bytes"
	"encoding/gob"
	"fmt"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// analyseCached returns the stored result if no input has changed. The base of a change is usually
// the code of an earlier run, so the hook needs only one analysis.
func analyseCached(files []*syntax.File, renames []resolve.Rename, o Options) (r Result) {
	inputs := fmt.Appendln(nil, diskcache.BuildID(), o.Sinks, o.Confidence, renames)
	for _, f := range files {
		inputs = fmt.Appendf(inputs, "%q %x %v\n", f.Path, f.Key, f.Gap)
	}
	key := diskcache.KeyOf(inputs)
	if stored, ok := o.Cache.Get(key); ok && gob.NewDecoder(bytes.NewReader(stored)).Decode(&r) == nil {
		return r
	}
	r = analyse(files, renames, o)
	var encoded bytes.Buffer
	if gob.NewEncoder(&encoded).Encode(r) == nil {
		o.Cache.Put(key, encoded.Bytes())
	}
	return r
}
