package compat

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// Remember has the Decider keep its answers in the cache: the same question
// about the same texts is not worked out again, and another one does not compile
// the published versions of a JSON Schema again. The tool's name must change
// whenever its answers may. An undecided verdict is never kept. It returns the Decider.
func (d *Decider) Remember(cache *diskcache.Cache, tool string) *Decider {
	d.cache, d.tool = cache, tool
	d.json.Remember(cache, tool)
	return d
}

// question is the key of a change: all that an answer depends on and says.
func (d *Decider) question(change evctl.Change, versions []*evctl.Schema, dirs []evctl.Direction, latest bool) diskcache.Key {
	asked := fmt.Sprintf("%s verdict %v %#v %v", d.tool, dirs, change.Semantics, latest)
	return diskcache.KeyOfSchemas(asked, append([]*evctl.Schema{change.New}, versions...)...)
}

func (d *Decider) recall(k diskcache.Key) (j evctl.Judgement, ok bool) {
	raw, ok := d.cache.Get(k)
	if !ok || gob.NewDecoder(bytes.NewReader(raw)).Decode(&j) != nil {
		return evctl.Judgement{}, false
	}
	j.Cached = true
	return j, true
}

// keep files an answer that will be as good tomorrow: not one that ran out of
// time, and none that would come back otherwise than it was.
func (d *Decider) keep(k diskcache.Key, j evctl.Judgement) {
	if d.cache == nil || j.Verdict == evctl.Undecided || slices.ContainsFunc(j.Findings, unsure) {
		return
	}
	var raw bytes.Buffer
	if gob.NewEncoder(&raw).Encode(j) != nil {
		return
	}
	var back evctl.Judgement
	if gob.NewDecoder(bytes.NewReader(raw.Bytes())).Decode(&back) == nil && reflect.DeepEqual(back, j) {
		d.cache.Put(k, raw.Bytes())
	}
}

func unsure(f evctl.Finding) bool {
	return f.Rule == "compat/undecided" || f.Witness != nil && f.Witness.Unverified
}
