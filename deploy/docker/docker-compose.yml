# A cluster on one machine: three nodes, three shards. docs/operate/docker.md
#
# Node 1 serves all keys on port 7000, and its shards on the 16 ports that follow (shard-ports); so
# do node 2 from 7100 and node 3 from 7200 on. Cluster clients are sent to 127.0.0.1 and these ports,
# so each is published under its own number. The console is on http://localhost:10000/.

x-trivet: &trivet
  # Built once, by n1.
  image: ${COMPOSE_PROJECT_NAME}-node
  pull_policy: never
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g

# Inside a container 127.0.0.1 is that container, so the console and the tools need the nodes' names.
x-addresses: &addresses
  KV_ADDRESS_MAP: 127.0.0.1:7000-7099=n1,127.0.0.1:7100-7199=n2,127.0.0.1:7200-7299=n3,127.0.0.1:7300-7399=n4
  # For TRIVET_TIER_TO; passed on only if they are set.
  AWS_ENDPOINT_URL:
  AWS_REGION:
  AWS_ACCESS_KEY_ID:
  AWS_SECRET_ACCESS_KEY:

# These nodes form the cluster, or join it. The list must name all of them.
x-nodes: &nodes "--cluster-nodes n1:7000 n2:7100 n3:7200 ${TRIVET_MORE_NODES:-}"

x-node: &node
  <<: *trivet
  environment: *addresses
  read_only: true
  restart: unless-stopped
  # A last checkpoint takes its time.
  stop_grace_period: 1m

x-tool: &tool
  <<: *trivet
  environment:
    <<: *addresses
    REDISCLI_AUTH: ${TRIVET_PASSWORD:-}
  healthcheck: {disable: true}

x-monitor: &monitor
  profiles: [monitoring]
  restart: unless-stopped
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  n1:
    <<: *node
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
      args:
        BUILD_BASE: ${TRIVET_BUILD_BASE:-maven:3.10-eclipse-temurin-25}
        BASE: ${TRIVET_BASE:-debian:stable-slim}
    command:
      - --node-id=n1
      - --port=7000
      - --shard-ports=16
      - --cluster-enabled=yes
      - *nodes
      - --cluster-announce-ip=127.0.0.1
      - --protected-mode=no
      - --requirepass=${TRIVET_PASSWORD:-}
      - --metrics-bind=0.0.0.0
      - --tier-to=${TRIVET_TIER_TO:-}
      - --backup-to=/backups
      - --archive-log=${TRIVET_ARCHIVE_LOG:-no}
    ports: ["127.0.0.1:7000-7016:7000-7016", "127.0.0.1:10000:9379"]
    volumes: ["n1:/data", "backups:/backups"]

  n2:
    <<: *node
    command:
      - --node-id=n2
      - --port=7100
      - --shard-ports=16
      - --cluster-enabled=yes
      - *nodes
      - --cluster-announce-ip=127.0.0.1
      - --protected-mode=no
      - --requirepass=${TRIVET_PASSWORD:-}
      - --metrics-bind=0.0.0.0
      - --tier-to=${TRIVET_TIER_TO:-}
      - --backup-to=/backups
      - --archive-log=${TRIVET_ARCHIVE_LOG:-no}
    ports: ["127.0.0.1:7100-7116:7100-7116", "127.0.0.1:10100:9379"]
    volumes: ["n2:/data", "backups:/backups"]

  n3:
    <<: *node
    command:
      - --node-id=n3
      - --port=7200
      - --shard-ports=16
      - --cluster-enabled=yes
      - *nodes
      - --cluster-announce-ip=127.0.0.1
      - --protected-mode=no
      - --requirepass=${TRIVET_PASSWORD:-}
      - --metrics-bind=0.0.0.0
      - --tier-to=${TRIVET_TIER_TO:-}
      - --backup-to=/backups
      - --archive-log=${TRIVET_ARCHIVE_LOG:-no}
    ports: ["127.0.0.1:7200-7216:7200-7216", "127.0.0.1:10200:9379"]
    volumes: ["n3:/data", "backups:/backups"]

  # A fourth node, which runs with COMPOSE_PROFILES=n4 and TRIVET_MORE_NODES=n4:7300 in .env.
  n4:
    <<: *node
    profiles: [n4]
    command:
      - --node-id=n4
      - --port=7300
      - --shard-ports=16
      - --cluster-enabled=yes
      - *nodes
      - --cluster-announce-ip=127.0.0.1
      - --protected-mode=no
      - --requirepass=${TRIVET_PASSWORD:-}
      - --metrics-bind=0.0.0.0
      - --tier-to=${TRIVET_TIER_TO:-}
      - --backup-to=/backups
      - --archive-log=${TRIVET_ARCHIVE_LOG:-no}
    ports: ["127.0.0.1:7300-7316:7300-7316", "127.0.0.1:10300:9379"]
    volumes: ["n4:/data", "backups:/backups"]

  # The kv command: docker compose run --rm kv cluster status n1:7000
  kv:
    <<: *tool
    profiles: [tools]
    command: --help
    # An export, and the rejects and progress of an import, must outlive the container.
    working_dir: /backups
    extra_hosts: ["host.docker.internal:host-gateway"]
    volumes:
      - backups:/backups
      # Not a node's data: a restore into it must fail, not vanish with the container.
      - {type: tmpfs, target: /data, read_only: true}

  # An object store for trying docs/operate/tiering.md. In .env, set COMPOSE_PROFILES=tier,
  # TRIVET_TIER_TO=s3://trivet/tier, AWS_ENDPOINT_URL=http://store:8333, and any AWS_ACCESS_KEY_ID
  # and AWS_SECRET_ACCESS_KEY.
  store:
    image: ${TRIVET_STORE_IMAGE:-chrislusf/seaweedfs:4.18}
    profiles: [tier]
    command: >-
      server -s3 -dir=/data -volume.max=0 -master.volumeSizeLimitMB=256 -master.volumePreallocate=false
      -master.telemetry=false -ip=127.0.0.1 -ip.bind=127.0.0.1 -s3.ip.bind=0.0.0.0
    environment: [AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY]
    restart: unless-stopped
    security_opt: ["no-new-privileges:true"]
    healthcheck:
      test: echo s3.bucket.create -name trivet | weed shell; echo s3.bucket.list | weed shell | grep trivet
      interval: 15s
    volumes: ["store:/data"]

  # The runner of a link, with COMPOSE_PROFILES=mirror and TRIVET_MIRROR in .env. docs/operate/mirrors.md
  mirror:
    <<: *tool
    profiles: [mirror]
    command: mirror run ${TRIVET_MIRROR:-} --scratch /data
    environment:
      <<: *addresses
      KV_SOURCE_AUTH: ${TRIVET_MIRROR_FROM_PASSWORD-${TRIVET_PASSWORD:-}}
      REDISCLI_AUTH: ${TRIVET_MIRROR_TO_PASSWORD-${TRIVET_PASSWORD:-}}
    restart: unless-stopped
    extra_hosts: ["host.docker.internal:host-gateway"]
    volumes: ["mirror:/data"]

  # With --profile monitoring: docs/operate/monitoring.md
  prometheus:
    <<: *monitor
    image: prom/prometheus:v3.5.0
    read_only: true
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["../prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]

  # Shows its dashboards to whoever comes, and lets nobody log in.
  grafana:
    <<: *monitor
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/trivet.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ../grafana/provisioning:/etc/grafana/provisioning:ro
      - ../grafana/dashboards:/etc/grafana/dashboards:ro

volumes:
  n1:
  n2:
  n3:
  n4:
  backups:
  mirror:
  store:
  prometheus:
