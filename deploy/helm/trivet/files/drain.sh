# Removes the nodes that REPLICAS leaves out, before their pods are deleted. A failure stops the
# upgrade. The arguments are the login options of kv.
set -euo pipefail

for ordinal in 0 1 2; do
  address=$NAME-$ordinal.$DOMAIN:6379
  # An unhealthy cluster has exit code 1, and still lists its nodes.
  status=$(kv cluster status "$address" --json "$@") || true
  members=$(grep -o "\"id\": *\"$NAME-[0-9]*\"" <<<"$status" | sed 's/.*-//; s/"//' | sort -rnu) || true
  [[ -z $members ]] || break
done

# An upgrade that deletes no pod may be the repair of a cluster that is down.
if [[ -z $members ]] && { ((OLD_REPLICAS > REPLICAS)) || getent hosts "$NAME-$REPLICAS.$DOMAIN"; }; then
  echo "The cluster does not answer, so no pod can be drained. Repair it before you lower replicas." >&2
  exit 1
fi

for ordinal in $members; do
  if ((ordinal >= REPLICAS)); then kv cluster remove-node "$address" "$NAME-$ordinal" --yes "$@"; fi
done
