package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestAddresses(t *testing.T) {
	for _, key := range []string{"registry: {url: %q}", "consumers: [%q]"} {
		parse := func(address string) error {
			_, err := Parse("evctl.yaml", fmt.Appendf(nil, "version: 1\n"+key, address))
			return err
		}
		for _, address := range []string{"http://me:SECRET%40host:1", "http://me:SECREThost:1", "me:/SECRET@host:1", "htp://me:SECRET%40host",
			"http://me:/SECRET@host", "http://me:1#SECRET@host", "http://me:1,SECRET@host", "http://SECRET@host"} {
			if err := parse(address); err == nil || strings.Contains(err.Error(), "SECRET") {
				t.Errorf(key+": %v", address, err)
			}
		}
		for _, address := range []string{"http://host:8443/x@v1/contracts.json", "https://host/a:b@c", "http://[::1]/x@v1"} {
			if err := parse(address); err != nil {
				t.Errorf(key+": %v", address, err)
			}
		}
	}
}
