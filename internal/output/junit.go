package output

import (
	"encoding/xml"
	"fmt"
	"io"
)

// A Suite is a JUnit test suite.
type Suite struct {
	Name  string `xml:"name,attr"`
	Cases []Case `xml:"testcase"`
}

// A Case is a JUnit test case. A case without an outcome has passed.
type Case struct {
	Class   string   `xml:"classname,attr"`
	Name    string   `xml:"name,attr"`
	Error   *Outcome `xml:"error"`
	Failure *Outcome `xml:"failure"`
	Skipped *Outcome `xml:"skipped"`
	Output  string   `xml:"system-out,omitempty"`
}

// An Outcome explains why a case has not passed.
type Outcome struct {
	Type    string `xml:"type,attr,omitempty"`
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

type totals struct {
	Tests    int `xml:"tests,attr"`
	Failures int `xml:"failures,attr"`
	Errors   int `xml:"errors,attr"`
}

func (t *totals) add(c Case) {
	t.Tests++
	if c.Failure != nil {
		t.Failures++
	}
	if c.Error != nil {
		t.Errors++
	}
}

type countedSuite struct {
	Suite
	totals
	Skipped int `xml:"skipped,attr"`
}

// JUnit writes suites and their totals as JUnit XML in the dialect of Jenkins
// (junit-10.xsd of its xUnit plugin), which GitLab and others also read.
func JUnit(w io.Writer, name string, suites []Suite) error {
	root := struct {
		XMLName xml.Name `xml:"testsuites"`
		Name    string   `xml:"name,attr"`
		totals
		Suites []countedSuite `xml:"testsuite"`
	}{Name: name}
	for _, suite := range suites {
		counted := countedSuite{Suite: suite}
		for _, c := range suite.Cases {
			root.add(c)
			counted.add(c)
			if c.Skipped != nil {
				counted.Skipped++
			}
		}
		root.Suites = append(root.Suites, counted)
	}
	text, err := xml.MarshalIndent(root, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	return err
}
