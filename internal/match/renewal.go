package match

// Renewed returns the exceptions that the approved ones renew, directly or through earlier renewals.
// renews maps each renewal to its predecessor.
func Renewed[ID comparable](renews map[ID]ID, approved []ID) map[ID]bool {
	replaced := map[ID]bool{}
	for _, id := range approved {
		for old, ok := renews[id]; ok && !replaced[old]; old, ok = renews[old] {
			replaced[old] = true
		}
	}
	return replaced
}
