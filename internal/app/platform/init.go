package platform

import (
	"cmp"
	"context"
	"embed"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"text/template"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/installer"
	"github.com/evctl/evctl/internal/output/escape"
)

//go:embed templates
var templates embed.FS

const scriptFile = "fleet.sh"

// A Setup describes the repository that [Init] writes.
type Setup struct {
	Dir          string
	Repositories []string
	Approvers    []string
	CI           string    // github or gitlab; empty follows the addresses
	Ref          string    // of evctl, which the job installs
	GitURL       string    // of the company's copy of evctl; may be empty
	Today        time.Time // the day of adoption
}

// Init writes the files that the platform group's repository lacks, and prints the next steps.
func Init(ctx context.Context, s Setup, out io.Writer) error {
	var entries []Member
	for _, address := range s.Repositories {
		entries = append(entries, Member{Address: address})
	}
	if _, err := membersOf(entries); err != nil {
		return usage.Wrap(err, "")
	}
	if _, err := config.Parse(PolicyFile, []byte(render(PolicyFile, s))); err != nil {
		return err
	}
	gitURL, err := pin.ChooseURL(s.GitURL)
	if err != nil {
		return err
	}
	host, name := s.home(ctx)
	isGitLab := s.CI == "gitlab" || s.CI == "" && strings.Contains(host, "gitlab")
	type file struct{ path, template string }
	job := file{".github/workflows/evctl-fleet.yml", "github.yml"}
	if isGitLab {
		job = file{".gitlab-ci.yml", "gitlab.yml"}
		if s.has(job.path) && !s.has(ListFile) {
			job.path = ".gitlab/evctl-fleet.gitlab-ci.yml"
			fmt.Fprintf(out, "add to .gitlab-ci.yml: include: [{local: %s}]\n  (if the file has the key include, add only the entry)\n", job.path)
			fmt.Fprintln(out, `if the default branch has a pipeline schedule, the fleet's job runs in it: add no schedule and no rule
a new schedule also starts your other jobs; to keep one out, make this its first rule:
  {if: $CI_PIPELINE_SOURCE == "schedule", when: never}
  (in a job without rules, add except: [schedules])`)
		}
	}
	for _, f := range []file{{ListFile, ListFile}, {PolicyFile, PolicyFile}, {scriptFile, scriptFile}, {".gitignore", "gitignore"}, job} {
		text, isNew := pin.Redirect(render(f.template, s), gitURL, ""), true
		if s.has(f.path) {
			text, isNew = s.redirected(f.path)
		}
		if !isNew {
			fmt.Fprintf(out, "kept %s as it is\n", f.path)
			continue
		}
		if err := writeFile(filepath.Join(s.Dir, f.path), []byte(text)); err != nil {
			return err
		}
		fmt.Fprintln(out, "wrote", f.path)
	}
	next := map[string]any{"GitLab": isGitLab, "Address": escape.Line(listAddress(host, name, isGitLab))}
	script, _ := confined.ReadFile(s.Dir, filepath.Join(s.Dir, scriptFile))
	if gitURL == "" && strings.Contains(string(script), pin.Upstream+"}") {
		next["Upstream"] = pin.Upstream
	}
	_, err = io.WriteString(out, render("next.txt", next))
	return err
}

// redirected returns an existing file with the address that the user named, and whether that changes the file.
func (s Setup) redirected(file string) (text string, changed bool) {
	old, err := confined.ReadFile(s.Dir, filepath.Join(s.Dir, file))
	text = pin.Redirect(string(old), s.GitURL, "")
	return text, err == nil && text != string(old)
}

func (s Setup) has(file string) bool {
	_, err := os.Lstat(filepath.Join(s.Dir, file))
	return err == nil
}

// home returns the server and the name of the platform group's repository, as far as they are known.
func (s Setup) home(ctx context.Context) (host, name string) {
	if host, name = origin(ctx, s.Dir); host == "" {
		host, _ = pin.Split(s.Repositories[0])
		name = "OWNER/REPOSITORY"
	}
	return host, name
}

// origin returns the server and the name that the repository in dir was cloned from, if any.
func origin(ctx context.Context, dir string) (host, name string) {
	repo, err := git.Open(ctx, dir)
	if err != nil {
		return "", ""
	}
	defer repo.Close()
	return pin.Split(repo.Origin(ctx))
}

// ListAddresses returns the addresses that [Init] may print for the list of consumers of the repository in dir.
func ListAddresses(ctx context.Context, dir string) []string {
	host, name := origin(ctx, dir)
	if host == "" {
		return nil
	}
	return []string{listAddress(host, name, false), listAddress(host, name, true)}
}

// listAddress returns where a server gives the list of consumers to the bearer of a token.
func listAddress(host, name string, isGitLab bool) string {
	if isGitLab {
		return fmt.Sprintf("https://%s/api/v4/projects/%s/repository/files/consumers.json/raw?ref=evctl-reports", cmp.Or(host, "gitlab.com"), url.PathEscape(name))
	}
	raw := host + "/raw"
	if host == "" || host == "github.com" {
		raw = "raw.githubusercontent.com"
	}
	return fmt.Sprintf("https://%s/%s/evctl-reports/consumers.json", raw, name)
}

// render fills an embedded template. Its delimiters leave GitHub's expressions alone.
func render(name string, data any) string {
	var text strings.Builder
	functions := template.FuncMap{"installer": installer.Function}
	parsed := template.Must(template.New(name).Funcs(functions).Delims("<%", "%>").ParseFS(templates, "templates/"+name))
	_ = parsed.Execute(&text, data) // a builder takes any text
	return text.String()
}
