# Checks the repositories in fleet.yaml; add a nightly pipeline schedule if there is none.
# The job needs two masked, protected
# CI/CD variables: EVCTL_FLEET_TOKEN with read_repository for those repositories, and
# EVCTL_REPORTS_TOKEN with write_repository for this one. The CI/CD variable EVCTL_IMAGE
# may name an image that has evctl. To check Go code, that image needs Go too.
# EVCTL_DOWNLOAD_URL may name a folder with evctl's release files, and EVCTL_DOWNLOAD_TOKEN its token.
# Set the masked, protected variable EVCTL_CACHE_SECRET to 32 random hexadecimal digits.
# For brokers in fleet.yaml, add the masked variables EVCTL_KAFKA_USER and EVCTL_KAFKA_PASSWORD.
evctl-fleet:
  stage: .post
  needs: []
  image: $EVCTL_IMAGE
  variables:
    EVCTL_IMAGE: golang:1 # the latest Go: no team's go.mod asks for a newer one
  cache:
    key: evctl-fleet-$EVCTL_CACHE_SECRET
    paths: [.evctl-cache.tar, .evctl-cache.signature]
    when: always
  resource_group: evctl-fleet
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  # A merge request may have written the cache, which can replace any file here, also in .git.
  # The job therefore clones again, and keeps only an archive that was signed with its token.
  before_script:
    - |
      verified=$(mktemp -d)
      if [ -n "${EVCTL_REPORTS_TOKEN:-}" ] && [ -f .evctl-cache.tar ] &&
        [ "$(echo "$(sha256sum <.evctl-cache.tar) $EVCTL_REPORTS_TOKEN" | sha256sum)" = "$(cat .evctl-cache.signature)" ]; then
        tar -xf .evctl-cache.tar -C "$verified"
      fi
    - rm -rf ./* ./.[!.]* ./..?*
    - git clone --quiet --no-checkout "$CI_REPOSITORY_URL" .
    - git checkout --quiet "$CI_COMMIT_SHA"
    - if [ -d "$verified/.evctl-cache" ]; then mv "$verified/.evctl-cache" .; fi
  script:
    - git remote set-url --push origin "$CI_PROJECT_URL.git"
    - code=0; sh fleet.sh "$CI_SERVER_URL" || code=$?
    # Not in after_script, which also runs if the restored files could not be deleted.
    - |
      if [ -d .evctl-cache ] && tar -cf .evctl-cache.tar .evctl-cache; then
        echo "$(sha256sum <.evctl-cache.tar) ${EVCTL_REPORTS_TOKEN:-}" | sha256sum >.evctl-cache.signature
      fi
    - exit "$code"
  artifacts:
    when: always
    access: developer # a guest, who cannot read the repository, could download it otherwise
    expire_in: 30 days
    paths: [reports/]

# The nightly jobs are in the stage .post, so that no job of yours waits for them or gets their
# artifacts. GitLab starts a pipeline only if another stage has a job, such as this one.
evctl-fleet-schedule:
  image: $EVCTL_IMAGE
  variables: {EVCTL_IMAGE: "golang:1", GIT_STRATEGY: none}
  inherit: {default: [tags]}
  needs: []
  allow_failure: true
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script: ["true"]

# Publishes the reports as GitLab Pages (17.6 or newer) once the variable EVCTL_PAGES is
# true. Who sees them is a setting of the project.
evctl-fleet-pages:
  stage: .post
  image: $EVCTL_IMAGE
  variables:
    EVCTL_IMAGE: golang:1
  needs: [evctl-fleet]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $EVCTL_PAGES == "true"
      when: always
  script:
    - rm -rf public
    - mv reports public
  pages: true
  artifacts:
    paths: [public/]
