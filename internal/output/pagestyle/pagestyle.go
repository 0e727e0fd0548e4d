// Package pagestyle holds the style sheet that all of evctl's web pages start from.
package pagestyle

import _ "embed" // the style sheet

//go:embed style.css
var css string

// CSS returns the colours, type, tables and labels, for light and dark screens and for print.
func CSS() string { return css }
