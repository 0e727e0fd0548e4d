# shellcheck shell=sh
# evctl downloads neither Go nor modules. A failed download does not stop the job:
# evctl reports the code that it could not analyse as lint/incomplete.
go_modules() {
	git -c core.quotepath=off ls-files go.mod '*/go.mod' | while IFS= read -r file; do
		case /$file in */vendor/* | */third_party/* | */testdata/* | */node_modules/* | */[._]*) continue ;; esac
		dirname "$file"
	done
}

# Prints the folder of the newest Go that a go.mod asks for, or nothing if the Go on PATH will do.
newer_go() {
	go_modules | (
		folder=
		while IFS= read -r module; do
			if ! root=$(GOTOOLCHAIN=auto "${folder}go" -C "$module" env GOROOT); then
				echo "evctl: could not get the Go of $module/go.mod" >&2
			elif [ "$root" != "$(GOTOOLCHAIN=local go env GOROOT)" ]; then
				folder=$root/bin/
			fi
		done
		printf %s "${folder%/}"
	)
}

download_modules() {
	go_modules | while IFS= read -r module; do
		[ -d "$module/vendor" ] || go mod download -C "$module" || echo "evctl: could not download the dependencies of $module/go.mod" >&2
	done
}
