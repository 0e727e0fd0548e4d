package dir

import "testing"

func FuzzGap(f *testing.F) {
	for _, text := range []string{"4", "4-7", "7-4", "0", "-1", "1-", "1-2-3", "1-2147483647", "99999999999"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var gap, again Gap
		if gap.UnmarshalText([]byte(text)) != nil {
			return
		}
		settings := Settings{Gaps: []Gap{gap}}
		if again.UnmarshalText([]byte(gap.String())) != nil || again != gap || settings.Next(gap.First-1) != gap.Last+1 || settings.InGap(gap.First-1) {
			t.Errorf("%q is read as %+v", text, gap)
		}
	})
}
