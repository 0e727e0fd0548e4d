package journey

import (
	"encoding/pem"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// A server serves git repositories over HTTPS, and their files and artifacts as GitLab's API does.
type server struct {
	url, root, certificate string
}

func newServer(t *testing.T) *server {
	program, err := exec.LookPath("git")
	if err != nil {
		t.Fatal(err)
	}
	s := &server{root: t.TempDir()}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /api/v4/projects/{project}/repository/files/{file}/raw", s.serveFile)
	routes.HandleFunc("GET /api/v4/projects/{project}/jobs/artifacts/main/raw/{file}", s.serveArtifact)
	routes.Handle("/", &cgi.Handler{Path: program, Args: []string{"http-backend"},
		Env: []string{"GIT_PROJECT_ROOT=" + s.root, "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=t"}})
	listener := httptest.NewTLSServer(routes)
	t.Cleanup(listener.Close)

	s.url, s.certificate = listener.URL, filepath.Join(s.root, "ca.pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: listener.Certificate().Raw})
	if err := os.WriteFile(s.certificate, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *server) environment() []string {
	return []string{"SERVER=" + s.url, "SERVER_ROOT=" + s.root, "SSL_CERT_FILE=" + s.certificate, "GIT_SSL_CAINFO=" + s.certificate}
}

func (s *server) serveFile(w http.ResponseWriter, r *http.Request) {
	repository := filepath.Join(s.root, r.PathValue("project")+".git")
	text, err := exec.Command("git", "-C", repository, "cat-file", "blob", r.FormValue("ref")+":"+r.PathValue("file")).Output()
	if err != nil {
		http.NotFound(w, r)
		return
	}
	w.Write(text)
}

func (s *server) serveArtifact(w http.ResponseWriter, r *http.Request) {
	http.ServeFile(w, r, filepath.Join(s.root, r.PathValue("project")+".artifacts", r.FormValue("job"), r.PathValue("file")))
}

// upload replaces a project's artifacts on the server with those of one pipeline, by job.
func upload(ts *testscript.TestScript, projectURL string, artifacts map[string][]string) {
	folder := replace(ts, projectURL, ts.Getenv("SERVER"), ts.Getenv("SERVER_ROOT")) + ".artifacts"
	ts.Check(os.RemoveAll(folder))
	for job, files := range artifacts {
		ts.Check(os.MkdirAll(filepath.Join(folder, job), 0o700))
		for _, file := range files {
			ts.Check(os.Symlink(file, filepath.Join(folder, job, filepath.Base(file))))
		}
	}
}

func (s *server) host(ts *testscript.TestScript, _ bool, args []string) {
	name := args[0]
	git(ts, "init", "-q", "--bare", "-b", "main", filepath.Join(s.root, "shop", name+".git"))
	git(ts, "init", "-q", "-b", "main", name)
	git(ts, "-C", name, "remote", "add", "origin", s.url+"/shop/"+name)
	git(ts, "-C", name, "add", "-A")
	git(ts, "-C", name, "commit", "-q", "-m", "Start")
	git(ts, "-C", name, "push", "-q", "-u", "origin", "main")
}

func (s *server) report(ts *testscript.TestScript, _ bool, args []string) {
	git(ts, "-C", filepath.Join(s.root, "shop", "platform.git"), "show", "evctl-reports:"+args[0])
}
