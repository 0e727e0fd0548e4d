package cli

import (
	"net/http"
	"testing"
)

func TestAnotherRegistryFromTheCommandLine(t *testing.T) {
	t.Parallel()
	w, staging := newWorkspace(t, ""), newWorkspace(t, "")
	w.env = append(w.env, "EVCTL_REGISTRY_USER=", "EVCTL_REGISTRY_PASSWORD=")
	flag := " --registry " + staging.url
	staging.register("other-value", 0, avroRecord("Other")) // so that the ids differ
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.commit()
	w.run(1, "git commit -q --allow-empty -m later && evctl check --all"+flag, `if nothing is registered yet, run evctl registry push`+flag+`,`)
	w.run(0, "evctl registry push"+flag, `using the registry \S+ with no credentials`, `as version 1 of a-value`)
	staging.registered("a-value", 1)
	w.clean("--all" + flag)
	w.run(0, "evctl registry push && evctl bundle", `as version 1 of a-value`)
	w.run(1, "evctl bundle --check"+flag, `another id`, `run evctl bundle -o contracts.zip`+flag+`,`)
	w.run(0, "rm contracts.zip")

	// The flag is no loosening, and holds under the base branch's policy too.
	w.fail(func(http.ResponseWriter, *http.Request) bool {
		t.Error("the configured registry was asked")
		return false
	})
	w.run(0, "git switch -qc topic && echo '# edited' >>evctl.yaml")
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x"))
	w.clean(flag)

	for _, bad := range []string{"''", "staging", "glue:", "https://u:" + password + "@127.0.0.1", staging.url + " --offline"} {
		w.run(2, "evctl check --registry "+bad, `--registry`)
	}

	staging.fail(func(_ http.ResponseWriter, r *http.Request) bool {
		if got := r.Header.Get("Authorization"); got != "Bearer staging" {
			t.Errorf("staging got the credentials %q", got)
		}
		return false
	})
	w.run(2, "EVCTL_REGISTRY_TOKEN=production evctl check"+flag, `belong to another registry`, `EVCTL_REGISTRY_CREDENTIALS_FOR=`+staging.url)
	login := "EVCTL_REGISTRY_TOKEN=staging EVCTL_REGISTRY_CREDENTIALS_FOR=" + staging.url
	w.run(0, login+" evctl check"+flag, `with EVCTL_REGISTRY_TOKEN`)
	w.run(2, login+" evctl check", `belong to another registry`)
	w.run(0, login+" evctl check --offline")
}

func TestAdviceKeepsTheRegistryOfABundle(t *testing.T) {
	t.Parallel()
	w, staging := newWorkspace(t, ""), newWorkspace(t, "")
	w.env = append(w.env, "EVCTL_REGISTRY_USER=", "EVCTL_REGISTRY_PASSWORD=")
	flag := " --registry " + staging.url
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.commit()
	w.run(0, "evctl registry push && evctl registry push"+flag)
	w.run(0, "evctl bundle && evctl bundle -o staging.zip"+flag)
	w.commit()
	w.run(0, "git switch -qc topic")
	w.write("schemas/events/a/2.avsc", avroRecord("A", "x"))
	for _, check := range []string{"evctl check", "evctl check" + flag} {
		w.run(1, check, `-o contracts.zip --base main, and`, `-o staging.zip --base main`+flag+`, and`)
	}
	w.run(0, "evctl bundle -o staging.zip", `staging.zip was written with`+flag)
}

func TestARegistryFromTheCommandLineAlone(t *testing.T) {
	t.Parallel()
	w := onGlue(t)
	w.configure("")
	w.write("schemas/events/a/1.avsc", avroRecord("A"))
	w.commit()
	w.run(0, "evctl registry push --registry glue:eu-west-1/pushed", `registered 1 version at glue:pushed`)
	w.run(0, "evctl registry pull --registry glue:eu-west-1/pushed", `from glue:pushed`)
	w.clean("--all --registry glue:eu-west-1/pushed")
}
