package cafile

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"
)

// authority writes a self-signed certificate, and returns its file and its text.
func authority(t *testing.T, name string) (string, []byte) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), name+".pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file, text
}

func TestSystemRootsAreTrustedOnlyOnRequest(t *testing.T) {
	systemFile, system := authority(t, "system")
	t.Setenv("SSL_CERT_FILE", systemFile)
	t.Setenv("SSL_CERT_DIR", t.TempDir())
	file, own := authority(t, "own")

	for trust, roots := range map[Trust][][]byte{FileOnly: {own}, FileAndSystem: {own, system}} {
		want := x509.NewCertPool()
		for _, root := range roots {
			want.AppendCertsFromPEM(root)
		}
		if got, err := Read(file, trust); err != nil || !got.Equal(want) {
			t.Errorf("trust %d: got other roots than the %d expected, error %v", trust, len(roots), err)
		}
		if _, err := Read(os.DevNull, trust); err == nil {
			t.Errorf("trust %d: an empty file was accepted", trust)
		}
	}
}
