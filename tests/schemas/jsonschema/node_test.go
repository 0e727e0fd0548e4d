package jsonschema_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/evctl/evctl/compat/jsonschema/pattern"
	validators "github.com/evctl/evctl/internal/schema/jsonschema"
)

// byNode tells for each pattern which strings V8 finds it in; nil if it is no pattern there.
func byNode(t *testing.T, patterns, texts []string) (matches [][]bool) {
	t.Helper()
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("needs node: apt-get install nodejs")
	}
	// V8 may begin a match inside a surrogate pair; the prefix steps by code points.
	node := exec.CommandContext(t.Context(), "node", "-e", `
		const [patterns, texts] = JSON.parse(require("fs").readFileSync(0));
		console.log(JSON.stringify(patterns.map(p => {
			try { const re = new RegExp("^[^]*?(?:" + p + ")", "u"); return texts.map(s => re.test(s)) } catch { return null }
		})))`)
	input, _ := json.Marshal([][]string{patterns, texts})
	node.Stdin = bytes.NewReader(input)
	out, err := node.Output()
	if err = errors.Join(err, json.Unmarshal(out, &matches)); err != nil {
		t.Fatal(err)
	}
	return matches
}

// agreeWithNode holds the validators to V8, and the automata where there are any.
// It returns the number of those.
func agreeWithNode(t *testing.T, patterns, texts []string) (automata int) {
	t.Helper()
	for i, row := range byNode(t, patterns, texts) {
		validator := validators.NewMatcher(patterns[i])
		automaton, _ := pattern.Compile(patterns[i])
		if automaton != nil && row != nil {
			automata++
		}
		for j, want := range row {
			if got, err := validator(texts[j]); err != nil || got != want || automaton != nil && automaton.Match(texts[j]) != want {
				t.Errorf("%s of %q: V8 says %v, the validators %v, %v", patterns[i], texts[j], want, got, err)
				break
			}
		}
	}
	return automata
}

// The code points have had their properties since before Unicode 15.
func TestUnicodePropertiesAgreeWithNode(t *testing.T) {
	var patterns []string
	for name := range strings.FieldsSeq(`Any ASCII Assigned AHex Alphabetic Alpha Bidi_M Cased CI CWL CWKCF DI Emoji EPres ExtPict
		Gr_Base ID_Start XIDC Lower Uppercase Math NChar RI space White_Space LC digit gc=Zl sc=Grek Script=Old_Italic scx=Hira Script_Extensions=Latin`) {
		for _, form := range []string{`\p{%s}`, `\P{%s}`, `[^\P{%s}a]`, `(?!a)[\p{%s}-]`} {
			patterns = append(patterns, fmt.Sprintf(form, name))
		}
	}
	texts := strings.Split("aA1_-(+ #éßΩжーあ漢Ⅷ©😀🇩𐌀\x00\u00ad\u2028\uffff\U000E0001\U0010FFFF", "")
	if n := agreeWithNode(t, patterns, texts); n != len(patterns) {
		t.Errorf("%d of %d patterns are automata", n, len(patterns))
	}
}

func TestPatternsAgreeWithNode(t *testing.T) {
	patterns := []string{`^(?:(a)|b)*\1$`, `^(?<x>a)(b)\1$`, `^(a)?\1b$`, `(?<=a)b`, `(?<!^|-)\b`}
	pieces := rapid.SliceOfN(rapid.OneOf(rapid.SampledFrom(ownSense), expressions(2), lookAheads(2)), 1, 3)
	for seed := range 600 {
		patterns = append(patterns, strings.Join(pieces.Example(seed), ""))
	}
	if n := agreeWithNode(t, patterns, append(upTo(3), strings.Split(string(oddLetters), "")...)); n < len(patterns)/2 {
		t.Errorf("only %d of %d patterns were compared", n, len(patterns))
	}
}
