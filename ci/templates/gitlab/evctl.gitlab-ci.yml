# Checks event contracts in merge requests and pushes to the default branch, and
# everything once a night, with a dashboard, in a pipeline schedule. Include
# this file from .gitlab-ci.yml:
#
#   include:
#     - local: .gitlab/evctl.gitlab-ci.yml
#
# If the default branch has a schedule, the nightly jobs run in it: add no schedule and no rule.
# A new schedule also starts your other jobs, such as a deploy. This first rule keeps a job out:
#
#   - {if: $CI_PIPELINE_SOURCE == "schedule", when: never}
#
# EVCTL_REGISTRY_USER and EVCTL_REGISTRY_PASSWORD, if you have a remote
# registry, are masked CI/CD variables. So is EVCTL_COMMENT_TOKEN, an access token
# with the scope api, which writes the comment on a merge request, and
# EVCTL_CONSUMERS_TOKEN, which reads the list of consumers that the target branch names.
#
# To save the build of evctl, set EVCTL_DOWNLOAD_URL to a folder with its release files, and
# EVCTL_DOWNLOAD_TOKEN (masked, not protected) if that is private.
# Set the masked, protected variable EVCTL_CACHE_SECRET to 32 random hexadecimal digits:
# without it, any pipeline that a Maintainer starts can write the protected cache.
# To use evctl's image for CI jobs, name your copy in the CI/CD variable EVCTL_IMAGE.
# That image has no Go, so a check of Go code fails there with lint/incomplete.
# For Python code, the image needs a python3 that is as new as the code. Lint warns otherwise.
.evctl:
  stage: test
  image: $EVCTL_IMAGE
  variables:
    EVCTL_IMAGE: golang:1.26
    EVCTL_GIT_URL: https://github.com/evctl/evctl
    EVCTL_PIN: "@EVCTL_REF@"
    CGO_ENABLED: "0"
    GIT_DEPTH: "0" # versions are read from the base branch's history
  cache:
    # A merge request lacks the secret, and so cannot name the cache of a protected branch.
    key: evctl-$EVCTL_PIN-$CI_COMMIT_REF_PROTECTED-$EVCTL_CACHE_SECRET
    paths: [.evctl-cache/]
    when: always
  before_script:
    - |
      @INSTALL@
    - |
      @MODULES@
    # GitLab restores caches into the checkout, where evctl would read them as
    # part of the change. The cache is kept outside while the job runs, under
    # one path for all jobs, because lint's entries name the files of Go modules.
    - |
      cache="$CI_PROJECT_DIR.evctl-cache"
      rm -rf "$cache" # of a job that was killed
      if [ -n "$(git ls-files .evctl-cache)" ]; then
        echo "evctl: .evctl-cache is committed, and could hold any program; run git rm -r .evctl-cache" >&2
        exit 1
      fi
      # A default branch that is not protected shares its cache with merge requests.
      [ "${CI_COMMIT_BRANCH:-} ${CI_COMMIT_REF_PROTECTED:-}" != "$CI_DEFAULT_BRANCH false" ] || rm -rf .evctl-cache
      if [ "${CI_COMMIT_REF_PROTECTED:-}" = true ] && [ -z "${EVCTL_CACHE_SECRET:-}" ]; then
        echo "evctl: a merge request can write this branch's cache; set the masked, protected variable EVCTL_CACHE_SECRET" >&2
      fi
      mkdir -p .evctl-cache
      mv .evctl-cache "$cache"
    # Go uses the cache only after this step, so that no cached file becomes a part of evctl or Go.
    - |
      bin=$(mktemp -d)
      newer=$(newer_go)
      export PATH="${newer:+$newer:}$PATH"
      install_evctl "$cache/binary" "$bin"
    # GOPATH/bin is for the tools that a probe installs.
    - |
      export GOPATH="$cache/go" GOFLAGS="${GOFLAGS:-} -modcacherw" EVCTL_CACHE="${EVCTL_CACHE:-$cache/evctl}"
      rm -rf "${GOPATH:?}/bin"
      export PATH="$bin:$PATH:$GOPATH/bin"
    - evctl --version
    # Tags may say what is published, and a runner may reuse an older clone.
    - git fetch --quiet --prune origin "+refs/tags/*:refs/tags/*"
    # A branch is compared with EVCTL_BASE_BRANCH, or else the default branch. The runner fetches neither.
    - |
      against=
      if [ -n "${CI_COMMIT_BRANCH:-}" ] && [ "$CI_COMMIT_BRANCH" != "$CI_DEFAULT_BRANCH" ]; then
        base=${EVCTL_BASE_BRANCH:-$CI_DEFAULT_BRANCH}
        [ "$base" != "$CI_COMMIT_BRANCH" ] || base=$CI_DEFAULT_BRANCH
        git fetch --quiet origin "+refs/heads/$base:refs/remotes/origin/$base"
        [ "$base" = "$CI_DEFAULT_BRANCH" ] || against=--against=origin/$base
      fi
    # Commits that the clone may lack: the base of a fork's merge request, and
    # the commit that a force push replaced. evctl check fails if it needs a missing one.
    - |
      for commit in ${CI_MERGE_REQUEST_DIFF_BASE_SHA:-} ${CI_COMMIT_BEFORE_SHA:-}; do
        case $commit in
        *[!0]*) git cat-file -e "$commit" || git fetch --quiet origin "$commit" || true ;;
        esac
      done
    - download_modules
  after_script:
    - mv "$CI_PROJECT_DIR.evctl-cache" .evctl-cache

# This job must run in the same kind of pipeline as your tests: if a merge request has a
# pipeline of its own, only that one guards the merge. If you change the kind, delete
# this file and run evctl init --jobs.
evctl:
  extends: .evctl
  rules:
    # A merge request from a fork has no secrets: it is compared with git alone.
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID != $CI_MERGE_REQUEST_PROJECT_ID
      variables:
        EVCTL_FORK_ARGS: --offline
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE != "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    # Your later jobs get this folder, so it hides itself from git.
    - mkdir -p .evctl-summary && echo '*' >.evctl-summary/.gitignore
    - evctl check --comment -f text -f markdown=.evctl-summary/summary.md -f junit=evctl-junit.xml -f gitlab=evctl-codequality.json ${EVCTL_FORK_ARGS:-} $against
  artifacts:
    when: always # a job that fails has the most to show
    expire_in: 30 days
    expose_as: evctl summary # the comment's text, also without the right to comment
    paths: [.evctl-summary/]
    reports:
      junit: evctl-junit.xml
      codequality: evctl-codequality.json

# Registers what was merged in the remote registry, once the variable EVCTL_PUSH is
# true. Make the credentials that may write protected variables of this environment.
evctl-push:
  extends: .evctl
  needs: []
  # This job has write credentials, and a restored cache can replace any file of the checkout.
  cache: []
  environment: evctl-registry
  resource_group: evctl-push
  rules:
    - if: $EVCTL_PUSH == "true" && $CI_PIPELINE_SOURCE != "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    # The branch's tip, also in a job that waited or is run again.
    - git fetch --quiet origin "+refs/heads/$CI_DEFAULT_BRANCH:refs/remotes/origin/$CI_DEFAULT_BRANCH"
    - git checkout --quiet -B "$CI_DEFAULT_BRANCH" "origin/$CI_DEFAULT_BRANCH"
    - evctl registry push

# The nightly jobs are in the stage .post, so that no job of yours waits for them or gets their
# artifacts. GitLab starts a pipeline only if another stage has a job, such as this one.
evctl-schedule:
  stage: test
  image: $EVCTL_IMAGE
  variables: {EVCTL_IMAGE: "golang:1.26", GIT_STRATEGY: none}
  inherit: {default: [tags]}
  needs: []
  allow_failure: true
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script: ["true"]

evctl-nightly:
  extends: .evctl
  stage: .post
  needs: []
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - evctl check --all -v

# The dashboard: an artifact of every night. The variable EVCTL_PROBE may hold a
# command that starts the service and runs evctl probe.
evctl-report:
  extends: .evctl
  stage: .post
  needs: []
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - mkdir -p evctl-dashboard
    - sh -ec "${EVCTL_PROBE:-}" || echo "the probe did not pass" >&2
    - if [ "${EVCTL_EVIDENCE:-}" = true ]; then evidence=--evidence=evctl-dashboard/evctl-evidence.json; fi
    - >-
      evctl report -f html=evctl-dashboard/index.html -f json=evctl-dashboard/dashboard.json
      -f openmetrics=evctl-dashboard/evctl.prom -f markdown=evctl-dashboard/dashboard.md
      -f csv=evctl-dashboard/exceptions.csv ${evidence:-}
  artifacts:
    when: always
    expire_in: 30 days
    paths: [evctl-dashboard/]

# Publishes the probe's results and the lint of Java and Kotlin for the fleet, once the variable
# EVCTL_EVIDENCE is true. EVCTL_EVIDENCE_TOKEN is an access token with the scope write_repository.
# Make it a masked, protected variable with the environment scope evctl-evidence: with the
# default scope, every job gets it, also those that run your code.
evctl-evidence:
  stage: .post
  image: $EVCTL_IMAGE
  variables:
    EVCTL_IMAGE: golang:1.26
  needs: [evctl-report]
  environment: evctl-evidence
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $EVCTL_EVIDENCE == "true" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  inherit:
    default: [tags] # no default scripts, hooks, services or cache: this job has the token
  script:
    - |
      : "${EVCTL_EVIDENCE_TOKEN:?set this variable to an access token with the scope write_repository}"
      blob=$(git hash-object -w evctl-dashboard/evctl-evidence.json)
      tree=$(printf '100644 blob %s\tevctl-evidence.json\n' "$blob" | git mktree)
      commit=$(git -c user.name=evctl -c user.email=evctl@localhost commit-tree -m "Evidence of $CI_COMMIT_SHA [skip ci]" "$tree")
      helper='!f() { echo username=evctl; echo "password=$EVCTL_EVIDENCE_TOKEN"; }; f'
      git -c credential.helper= -c credential.helper="$helper" push --quiet --force "$CI_PROJECT_URL.git" "$commit:refs/heads/evctl-evidence"

# Publishes the dashboard as GitLab Pages (17.6 or newer) once the variable EVCTL_PAGES is
# true. The dashboard replaces any other site of the project. Who sees it is a setting of the project.
evctl-pages:
  stage: .post
  image: $EVCTL_IMAGE
  variables:
    EVCTL_IMAGE: golang:1.26
  needs: [evctl-report]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $EVCTL_PAGES == "true"
  script:
    - rm -rf public
    - mv evctl-dashboard public
  pages: true
  artifacts:
    paths: [public/]
