package project

import "testing"

func FuzzDeclarations(f *testing.F) {
	f.Add(`@Data class A<T> extends B { @JsonProperty("x") int a = 1, b; record C(int d) {} int getE() { return 1; } }`)
	f.Add("data class A\n@X constructor(@get:Y(\"z\") val a: Int) : B() { var `c` = 1\n fun getD() = 2 }")
	f.Fuzz(func(t *testing.T, text string) {
		for _, file := range []string{"A.java", "A.kt"} {
			for _, d := range Declarations(file, text) {
				if d.Start < 1 || d.Line < d.Start {
					t.Errorf("%s: %s begins in line %d, and has its name in line %d", file, d.Name, d.Start, d.Line)
				}
				for _, m := range d.Members {
					if m.Name == "" {
						t.Errorf("%s: a member of %s has no name", file, d.Name)
					}
				}
			}
		}
	})
}
