package defect

import "testing"

func TestCatchLetsTestsFail(t *testing.T) {
	for level, wantsPanic := range map[string]bool{"": true, "system": true, "none": false} {
		t.Run(level, func(t *testing.T) {
			t.Setenv("GOTRACEBACK", level)
			var err error
			defer func() {
				if cause := recover(); (cause != nil) != wantsPanic || (err == nil) != wantsPanic {
					t.Errorf("panic %v, error %v", cause, err)
				}
			}()
			err = Catch(func() { panic("planted") })
		})
	}
}
