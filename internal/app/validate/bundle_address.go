package validate

import (
	"os"

	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/bundlefile"
)

// WithAddress notes the value of --registry in a bundle, so that advice never replaces the
// bundle's ids with those of another registry.
func WithAddress(bundle []byte, address sources.Address) ([]byte, error) {
	if address == (sources.Address{}) {
		return bundle, nil
	}
	return bundlefile.WithAddress(bundle, address.String())
}

// AddressOf returns the address that [WithAddress] has noted in a file, or the zero value.
func AddressOf(file string) sources.Address {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // a pipe would block
		return sources.Address{}
	}
	data, _ := os.ReadFile(file)
	address, _ := sources.ParseAddress(bundlefile.Address(data))
	return address
}
