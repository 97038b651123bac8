# Waits for at most $1 seconds while this pod has the only in-sync copy of a replicated shard.
# The disruption budget cannot see that: a standby that falls behind stays ready.

has_only_copy() {
  local metrics shard
  metrics=$(exec 3<>/dev/tcp/127.0.0.1/9379 && printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3 && timeout 5 cat <&3) || return 1
  for shard in $(sed -n 's/^trivet_group_serving\({.*}\) 1\.0$/\1/p' <<<"$metrics"); do
    grep -qxF "trivet_group_in_sync_members$shard 1.0" <<<"$metrics" &&
      ! grep -qxF "trivet_cluster_shard_copies$shard 1.0" <<<"$metrics" && return 0
  done
  return 1
}

while ((SECONDS < $1)) && has_only_copy; do sleep 1; done
