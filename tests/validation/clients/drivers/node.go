package drivers

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// nodeDriver copies the driver into the project, whose node_modules has the library.
func nodeDriver(t testing.TB, p project) Driver {
	p.run(t, "cp", inCheckout(t, "tests/validation/clients/testdata/drive.js"), ".")
	return p.driver("node", "drive.js")
}

func nodeFromSource(t testing.TB, evctl string) Driver {
	Need(t, "node", "nodejs")
	p := withBinary(t, evctl)
	p.run(t, "mkdir", "-p", "node_modules/@evctl")
	p.run(t, "ln", "-s", inCheckout(t, "clients/node"), "node_modules/@evctl/validator")
	return nodeDriver(t, p)
}

// NodeWith returns Node.js in a project that has the checkout's library, and these folders of the packages that .ci/run installs.
func NodeWith(t testing.TB, evctl string, folders ...string) Driver {
	t.Helper()
	driver := nodeFromSource(t, evctl)
	driver.Args = []string{"node"}
	cache, _ := os.UserCacheDir()
	for _, name := range folders {
		installed := filepath.Join(cache, "evctl-ci", "node_modules", name)
		if _, err := os.Stat(installed); err != nil {
			t.Skipf("needs %s, which .ci/run installs", installed)
		}
		if err := os.Symlink(installed, filepath.Join(driver.Dir, "node_modules", name)); err != nil {
			t.Fatal(err)
		}
	}
	return driver
}

func nodeFromRelease(t testing.TB, dist string) Driver {
	Need(t, "npm", "npm")
	p := withoutBinary(t)
	library := find(t, dist, "evctl_*_validator.npm.tgz")[0]
	binary := find(t, dist, "evctl_*_"+platform+".npm.tgz")[0]
	p.run(t, "npm", "install", "--offline", "--no-audit", "--no-fund", "--no-update-notifier", "--prefix", ".", "--cache", "cache", library, binary)
	return nodeDriver(t, p)
}

func nodeUnitTests(t testing.TB, evctl string) *exec.Cmd {
	Need(t, "node", "nodejs")
	return withBinary(t, evctl).driver("node", "--test").Command(find(t, inCheckout(t, "clients/node/test"), "*.test.js")...)
}
