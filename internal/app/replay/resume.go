package replay

import "slices"

// resume gives each partition its checkpoint and its start. Without the topic, the checkpoints
// also show partitions of which the archive has no file.
func (j *Job) resume(saved []checkpoint) {
	for (j.parts == nil || j.parts[0].live == nil) && len(j.parts) < widthOf(saved) {
		j.parts = append(j.parts, &part{number: int32(len(j.parts))})
	}
	j.all, j.width, j.firsts = j.parts, len(j.parts), j.starts(saved)
	for i, p := range j.parts {
		p.first = min(firstOf(j.firsts, p.number), p.oldest()) // a file may have been restored
		if i < len(saved) && saved[i].Source != nil {          // jobs that began together may differ
			p.saved, p.first = saved[i], firstOf(saved[i].Firsts, p.number)
		}
	}
}

func firstOf(firsts []int64, partition int32) int64 {
	if int(partition) < len(firsts) {
		return firsts[partition]
	}
	return 0
}

// starts returns by partition the offset from which nothing may be missing, without the zeros at the end.
// If there is no source.from, that is the oldest offset that was kept when the replay began.
func (j *Job) starts(saved []checkpoint) (firsts []int64) {
	if i := slices.IndexFunc(saved, func(c checkpoint) bool { return c.Source != nil }); i >= 0 {
		return saved[i].Firsts
	}
	for i, p := range j.parts {
		filesLost := j.archived && p.archive == nil
		if first := p.oldest(); first > 0 && j.source.From.IsZero() && !filesLost {
			firsts = append(append(firsts, make([]int64, i-len(firsts))...), first)
		}
	}
	return firsts
}

// firstsToSave returns the starts for the checkpoints of a partition. Its own start moves down to
// offsets that --skip-holes has passed over, so that later runs do not refuse them again.
func (j *Job) firstsToSave(p *part) []int64 {
	firsts := j.firsts
	if p.saved.Source != nil {
		firsts = p.saved.Firsts
	}
	if firsts = slices.Clone(firsts); int(p.number) < len(firsts) {
		firsts[p.number] = min(firsts[p.number], p.oldest())
	}
	return firsts
}

// oldest returns the first offset that the archive or the topic has.
func (p *part) oldest() int64 {
	if p.archive == nil {
		return p.topicFrom()
	}
	first, _ := p.archive.Span()
	return min(first, p.topicFrom())
}

// widthOf returns the most partitions that a run has seen in the source, as far as the target has them.
func widthOf(saved []checkpoint) (width int) {
	for _, c := range saved {
		width = max(width, c.Width)
	}
	return min(width, len(saved))
}
