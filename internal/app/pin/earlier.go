package pin

import "regexp"

var (
	// earlier matches a commit or a tag of the releases 0.1 to 0.4, alone or as a job pins it.
	earlier = regexp.MustCompile(`(?i)(^|templates/action@|EVCTL_PIN: "|checkout -q )(3093ef50|da1e29ad|4e6945d4|e7fa9d2f|v0\.[1-4]\.)`)
	// release05 matches a commit or a tag of release 0.5.
	release05 = regexp.MustCompile(`(?i)^(2233364f|v0\.5\.)`)
	// laterKey matches a setting that init writes, and that those releases refuse.
	laterKey = regexp.MustCompile(`(?m)^(bundles|coverage|git-url|match-event-types):.*`)
)

// IsEarlier reports whether a ref, or the text of a job, names release 0.4 or an earlier one.
func IsEarlier(text string) bool { return earlier.MatchString(text) }

// NeedsEntries reports whether the evctl of ref checks only the files that evctl.yaml lists.
func NeedsEntries(ref string) bool { return IsEarlier(ref) || release05.MatchString(ref) }

// FitConfig turns the settings of a new evctl.yaml into comments if the evctl of ref refuses them.
func FitConfig(text, ref string) string {
	if NeedsEntries(ref) || regexp.MustCompile(`(?i)^(d2181b43|v0\.6\.)`).MatchString(ref) {
		text = regexp.MustCompile(`(?m)^upstream:.*`).ReplaceAllString(text, "# $0   # needs a release after 0.6 in CI")
	}
	if !IsEarlier(ref) {
		return text
	}
	return laterKey.ReplaceAllString(text, "# $0   # needs a release after 0.4 in CI")
}
