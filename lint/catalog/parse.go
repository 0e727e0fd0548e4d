package catalog

import (
	"fmt"
	"strconv"
	"strings"
)

// This file parses the data files. The package comment describes their lines.

func (c *Catalog) parse(file, text string) error {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if err := c.parseLine(strings.Fields(line)); err != nil {
			return fmt.Errorf("%s:%d: %w", file, number, err)
		}
	}
	return nil
}

// parseLine adds one line, which is split at its spaces. A line that is no comment has one of these forms:
//
//	module PATH VERSION
//	field FIELD EFFECTS …
//	shape METHOD SIGNATURE EFFECTS …
//	operation STRUCT PATTERNS EFFECTS …
//	FUNCTION EFFECTS …
func (c *Catalog) parseLine(fields []string) error {
	if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
		return nil
	}
	switch {
	case fields[0] == "module" && len(fields) == 3:
		c.modules[fields[1]] = fields[2]
		return nil
	case fields[0] == "field" && len(fields) > 2:
		return c.fields.addOnce(parseEntry(fields[1:]))
	case fields[0] == "shape" && len(fields) > 3:
		s, err := parseShape(fields[1:])
		if err != nil {
			return err
		}
		c.shapes[s.method] = append(c.shapes[s.method], s)
		return nil
	case fields[0] == "operation" && len(fields) > 3:
		params, _ := cutMajor(fields[1])
		entry := parseEntry(fields[2:]) // the patterns stand in for Func, which Catalog.Operation replaces
		c.operations = append(c.operations, operation{params: params, patterns: list(fields[2]), entry: entry})
		return nil
	case len(fields) == 1:
		return fmt.Errorf("%s: want an effect after the function name", fields[0])
	}
	return c.functions.addOnce(parseEntry(fields))
}

func (x index) addOnce(e Entry) error {
	if x.has(e.Func) {
		return fmt.Errorf("%s is listed twice", e.Func)
	}
	x.add(e)
	return nil
}

// parseEntry reads FUNCTION EFFECT,… NAME=VALUE…. A VALUE that is a number or recv gives an
// argument its role, and any other VALUE is a note.
func parseEntry(fields []string) Entry {
	e := Entry{Func: fields[0], Args: map[Role]int{}, Notes: map[string]string{}}
	for effect := range strings.SplitSeq(fields[1], ",") {
		if effect != "none" {
			e.Effects = append(e.Effects, Effect(effect))
		}
	}
	for _, f := range fields[2:] {
		name, value, _ := strings.Cut(f, "=")
		index, err := strconv.Atoi(value)
		switch {
		case f == "interface":
			e.Interface = true
		case value == "recv":
			e.Args[Role(name)] = Receiver
		case err == nil:
			e.Args[Role(name)] = index
		default:
			e.Notes[name] = value
		}
	}
	return e
}
