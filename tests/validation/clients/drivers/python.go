package drivers

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Python returns an interpreter that has the module: EVCTL_TEST_PYTHON, or else python3.
func Python(t testing.TB, module, pipPackage string) string {
	t.Helper()
	python := cmp.Or(os.Getenv("EVCTL_TEST_PYTHON"), "python3")
	Need(t, python, "python3")
	if exec.Command(python, "-c", "import "+module).Run() != nil {
		t.Skipf("%s lacks %s: install it, or name another Python in EVCTL_TEST_PYTHON; .ci/run does both", python, pipPackage)
	}
	return python
}

const pythonDriver = "tests/validation/clients/testdata/drive.py"

func pythonFromSource(t testing.TB, evctl string) Driver {
	Need(t, "python3", "python3")
	p := withBinary(t, evctl)
	p.env = append(p.env, "PYTHONPATH="+inCheckout(t, "clients/python"))
	return p.driver("python3", "-B", inCheckout(t, pythonDriver))
}

// PythonWith returns an interpreter that has the checkout's library and the module.
func PythonWith(t testing.TB, evctl, module string) Driver {
	t.Helper()
	driver := pythonFromSource(t, evctl)
	driver.Args = []string{Python(t, module, module), "-B"}
	return driver
}

func pythonFromRelease(t testing.TB, dist string) Driver {
	withPip := Python(t, "pip", "pip")
	p := withoutBinary(t)
	python := filepath.Join(p.dir, "venv", "bin", "python")
	p.run(t, withPip, "-m", "venv", "--without-pip", "venv") // a pip of its own would take seconds
	p.run(t, withPip, "-m", "pip", "--python", python, "install", "-q", "--no-index", "--disable-pip-version-check", find(t, dist, "evctl-*.whl")[0])
	return p.driver(python, "-B", inCheckout(t, pythonDriver))
}

func pythonUnitTests(t testing.TB, evctl string) *exec.Cmd {
	p := withBinary(t, evctl)
	p.dir = inCheckout(t, "clients/python")
	return p.driver(Python(t, "confluent_kafka", "confluent-kafka"), "-B", "-m", "unittest", "discover", "-s", "tests").Command()
}
