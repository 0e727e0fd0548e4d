package bundlefile

import (
	"archive/zip"
	"bytes"
	"encoding/json"
)

// WithAddress returns a result of [Write] that names the remote registry of its ids.
// Validators ignore the address.
func WithAddress(data []byte, address string) ([]byte, error) {
	files, m, err := openManifest(data)
	if err != nil {
		return nil, err
	}
	m.Address = address
	if files[manifestFile], err = json.Marshal(m); err != nil {
		return nil, err
	}
	return pack(files)
}

// Address returns the address of [WithAddress], or "" if the data has none or is no bundle.
func Address(data []byte) string {
	_, m, _ := openManifest(data)
	return m.Address
}

func openManifest(data []byte) (files map[string][]byte, m manifest, _ error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, m, err
	}
	if files, err = unpack(archive); err != nil {
		return nil, m, err
	}
	err = json.Unmarshal(files[manifestFile], &m)
	return files, m, err
}
