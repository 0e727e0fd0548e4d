# The Debian package. dist.sh runs nfpm in the folder of an archive's files.
name: evctl
version: ${VERSION}
arch: ${ARCH}
platform: linux
section: devel
priority: optional
maintainer: The evctl project
description: Checks event contracts - schemas, events and the code that publishes them
homepage: https://github.com/evctl/evctl
depends: [git]
contents:
  - {src: evctl, dst: /usr/bin/evctl}
  - {src: completions/evctl.bash, dst: /usr/share/bash-completion/completions/evctl}
  - {src: completions/evctl.zsh, dst: /usr/share/zsh/vendor-completions/_evctl}
  - {src: completions/evctl.fish, dst: /usr/share/fish/vendor_completions.d/evctl.fish}
  - {src: man/*.1.gz, dst: /usr/share/man/man1/}
  - {src: LICENSE, dst: /usr/share/doc/evctl/copyright}
  - {src: THIRD-PARTY-NOTICES.txt, dst: /usr/share/doc/evctl/THIRD-PARTY-NOTICES.txt}
