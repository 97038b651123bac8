# Definitions for the scripts in .ci, which source this file from the root of the project.

cache=${XDG_CACHE_HOME:-~/.cache}/trivet

# The releases from which the stage "upgrade" starts.
releases=(b8b2bd16 e3ef2d31)

# Where the stage "kubernetes" has helm, kubectl, etcd and the control plane.
kubernetes=$cache/kubernetes-1.34

fail() {
  echo "ci: $*" >&2
  exit 1
}

# Takes pairs of a command and its Debian packages. Installs the packages of each missing command.
install_missing() {
  local packages=
  while (($# > 0)); do
    command -v "$1" >/dev/null || packages+=" $2"
    shift 2
  done
  [[ -n $packages ]] || return 0
  ((EUID == 0)) || fail "install these packages, or run as root:$packages"
  apt-get update -qq
  # shellcheck disable=SC2086 # several words
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $packages
}

# Installs what every check needs. The quick tests check their recorded replies against redis-server.
install_basics() {
  command -v mvn >/dev/null || fail "Maven (mvn) is needed and was not found."
  install_missing redis-server redis-server redis-cli redis-tools
}

# Prints the home of a JDK 25.
find_jdk() {
  local home
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/java/* /opt/jdk*; do
    if [[ -x $home/bin/javac ]] && grep -qs '^JAVA_VERSION="25[."]' "$home/release"; then
      echo "$home"
      return
    fi
  done
  fail "no JDK 25 found; install one or set JAVA_HOME."
}

# Runs Maven. A test that needs redis-server fails without it, and a skipped test fails the check.
maven() {
  local skipped
  mvn -B -ntp -Dtrivet.requireRedis=true "$@"
  skipped=$(grep -rls --include='TEST-*.xml' '<skipped' ./*/target/surefire-reports ./*/target/failsafe-reports || true)
  [[ -z $skipped ]] || fail "skipped tests in:"$'\n'"$skipped"
}
