package sameschema

import (
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// respell gives equal numbers in a document one spelling: digits without outer zeros, and an exponent.
func respell(n *jsondoc.Node) *jsondoc.Node {
	for _, item := range n.Items {
		respell(item)
	}
	for _, m := range n.Members {
		respell(m.Value)
	}
	if n.Kind == jsondoc.Number {
		n.Text = number(n.Text)
	}
	return n
}

func number(text string) string {
	mantissa, power, _ := strings.Cut(strings.ToLower(text), "e")
	exponent, err := strconv.ParseInt(power, 10, 32)
	if power != "" && err != nil {
		return text
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	unsigned := strings.TrimPrefix(whole, "-")
	padded := strings.TrimLeft(unsigned+fraction, "0")
	digits := strings.TrimRight(padded, "0")
	if digits == "" {
		return "0"
	}
	exponent += int64(len(padded) - len(digits) - len(fraction))
	return whole[:len(whole)-len(unsigned)] + digits + "e" + strconv.FormatInt(exponent, 10)
}
