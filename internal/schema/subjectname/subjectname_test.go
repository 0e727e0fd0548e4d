package subjectname

import "testing"

func TestEscape(t *testing.T) {
	for _, c := range []struct {
		name, want string
		upper      bool
	}{
		{"orders-value", "orders-value", false},
		{"build_x86_64", "build_x86_64", false},
		{"acme/money.proto", "acme_x002F_money.proto", false},
		{"../up", "0_x002E_._x002F_up", false},
		{"_schemas", "0_x005F_schemas", false},
		{"a_x002F_b", "a_x005F_x002F_b", false},
		{"a._exact", "a_x002E__exact", false},
		{"größe", "gr_x00F6__x00DF_e", false},
		{"Orders", "0_x004F_rders", true},
	} {
		if got := Escape(c.name, c.upper); got != c.want || Unescape(got) != c.name {
			t.Errorf("Escape(%q) = %q, which stands for %q; want %q", c.name, got, Unescape(got), c.want)
		}
	}
}
