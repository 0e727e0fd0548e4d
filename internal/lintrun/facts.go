package lintrun

// Facts are what the analysis saw that rules of other families need.
type Facts struct{}

// Add adds the facts of another module.
func (f *Facts) Add(Facts) {}
