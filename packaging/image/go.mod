// The program that writes the container image; nothing imports it.
module github.com/evctl/evctl/packaging/image

go 1.26.0

require golang.org/x/crypto/x509roots/fallback v0.0.0-20261202032733-168022f7de66
