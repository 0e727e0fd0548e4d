//go:build peers

package dist

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// TestCIImage runs a job with nothing but the image's files. The build downloads Debian's packages: make test-ci-image.
func TestCIImage(t *testing.T) {
	need(t, "mmdebstrap", "skopeo", "umoci")
	if os.Getuid() != 0 {
		t.Skip("needs root, to change the root directory")
	}
	dir := t.TempDir()
	root := filepath.Join(dir, "root")
	run(t, 0, []string{"VERSION=" + tag, "PLATFORMS=linux/" + runtime.GOARCH, "JAR=no"}, "sh", "../../../packaging/dist.sh", dir)
	run(t, 0, nil, "skopeo", "copy", "oci-archive:"+filepath.Join(dir, name+".ci-image.tar"), "oci:"+dir+"/oci:test")
	run(t, 0, nil, "umoci", "raw", "unpack", "--image", dir+"/oci:test", root)
	checkImageNotices(t, root)

	const script = `git init -q -b main /tmp/shop && cd /tmp/shop && echo "$0" >paid.avsc && git add -A &&
		git -c user.name=a -c user.email=a@example.com commit -qm first && sed -i s/long/string/ paid.avsc &&
		echo "x = 1" >shop.py && evctl lint --fail-on warning && evctl check`
	job := exec.Command("/bin/sh", "-c", script, paid)
	job.Dir, job.Env = "/", []string{"PATH=/usr/bin:/bin", "HOME=/root"}
	job.SysProcAttr = &syscall.SysProcAttr{Chroot: root}
	out, err := job.CombinedOutput()
	if job.ProcessState.ExitCode() != 1 || !strings.Contains(string(out), "[compat/field-type-changed]") {
		t.Errorf("the job does not stop the break: %v\n%s", err, out)
	}
}
