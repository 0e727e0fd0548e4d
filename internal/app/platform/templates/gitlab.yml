# Checks the repositories in fleet.yaml; add a nightly pipeline schedule if there is none.
# The job needs two masked, protected
# CI/CD variables: EVCTL_FLEET_TOKEN with read_repository for those repositories, and
# EVCTL_REPORTS_TOKEN with write_repository for this one. The CI/CD variable EVCTL_IMAGE
# may name an image that has evctl. To check Go code, that image needs Go too.
# EVCTL_DOWNLOAD_URL may name a folder with evctl's release files, and EVCTL_DOWNLOAD_TOKEN its token.
# For brokers in fleet.yaml, add the masked variables EVCTL_KAFKA_USER and EVCTL_KAFKA_PASSWORD.
evctl-fleet:
  image: $EVCTL_IMAGE
  variables:
    EVCTL_IMAGE: golang:1 # the latest Go: no team's go.mod asks for a newer one
  cache:
    key: evctl-fleet
    paths: [.evctl-cache/]
    when: always
  resource_group: evctl-fleet
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - git remote set-url --push origin "$CI_PROJECT_URL.git"
    - sh fleet.sh "$CI_SERVER_URL"
  artifacts:
    when: always
    access: developer # a guest, who cannot read the repository, could download it otherwise
    expire_in: 30 days
    paths: [reports/]

# Publishes the reports as GitLab Pages (17.6 or newer) once the variable EVCTL_PAGES is
# true. Who sees them is a setting of the project.
evctl-fleet-pages:
  image: $EVCTL_IMAGE
  variables:
    EVCTL_IMAGE: golang:1
  needs: [evctl-fleet]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $EVCTL_PAGES == "true"
      when: always
  script:
    - mv reports public
  pages: true
  artifacts:
    paths: [public/]
