package platform

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/output"
)

const reportFile = "fleet.json"

// LastReport reads the report in a folder, which holds the trend of all earlier ones.
// Before the first run, the result is empty.
func LastReport(folder string) (last dashboard.Dashboard, err error) {
	file := filepath.Join(folder, reportFile)
	text, err := confined.ReadFile(folder, file)
	if errors.Is(err, fs.ErrNotExist) {
		return last, nil
	}
	if err == nil {
		err = json.Unmarshal(bytes.TrimPrefix(text, []byte("\ufeff")), &last)
	}
	if err == nil {
		_, err = dashboard.ParseDay(string(last.Day))
	}
	if err != nil {
		return last, usage.Wrap(fmt.Errorf("read %s: %w", file, err), "restore the file, or delete it and lose the trend and the last known consumers")
	}
	return last, nil
}

// WriteReports replaces the reports in a folder.
func WriteReports(folder string, d *dashboard.Dashboard) error {
	exceptionsCSV, _ := dashboard.Lookup("csv")
	exceptionsJSON, _ := dashboard.Lookup("exceptions-json")
	for _, report := range []struct {
		file  string
		write dashboard.Writer
	}{
		{"index.html", dashboard.HTML},
		{"README.md", dashboard.Markdown},
		{"exceptions.csv", exceptionsCSV},
		{"exceptions.json", exceptionsJSON},
		{"consumers.json", writeConsumers},
		{reportFile, dashboard.JSON},
	} {
		var text bytes.Buffer
		if err := report.write(&text, d); err != nil {
			return err
		}
		if err := writeFile(filepath.Join(folder, report.file), text.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// writeConsumers writes the part that producers read, for a fleet whose report is over the limit of a list.
func writeConsumers(w io.Writer, d *dashboard.Dashboard) error {
	part := dashboard.Dashboard{Repositories: d.Repositories, Consumers: d.Consumers, ConsumerGroups: d.ConsumerGroups, Group: d.Group}
	return output.JSON(w, dashboard.Join(d.Tool, d.Day, part))
}

func writeFile(file string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return atomicfile.Failed(file, err)
	}
	return atomicfile.Write(file, text, 0o644)
}
