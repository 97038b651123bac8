#!/usr/bin/env bash
# Runs a container's command: a subcommand of kv, or what the redis image takes. docs/operate/docker.md
set -euo pipefail

# Compose passes an unset password as an empty one. redis-cli would send it, and skip -n when it fails.
if [[ -z ${REDISCLI_AUTH:-} ]]; then unset REDISCLI_AUTH; fi

case ${1:-} in
  '' | -h | --help | -V | --version) exec kv "$@" ;;
  -* | *.conf) exec redis-server "$@" ;;
  server)
    # Without a configuration file or bind, the server would listen on the container's loopback only.
    # With either, the defaults would move the metrics port of an existing deployment.
    configured=' (--config[ =]|--bind[ =]|--set[ =]bind=)'
    if [[ ${2:---} == --* && ! " $* " =~ $configured ]]; then exec kv server /etc/trivet/kv.conf "${@:2}"; fi
    exec kv "$@"
    ;;
  kv | redis-* | valkey-* | sh | bash | env | */*) exec "$@" ;;
  *) exec kv "$@" ;;
esac
