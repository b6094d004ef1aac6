# For clusters that were set up with this file, up to 0.6. New ones use compose.yaml at the root of the repository.
#
# Three nodes and the APNs simulator:
#
#     docker compose -f Deploy/compose.yaml up -d
#     docker compose -f Deploy/compose.yaml exec ops carillon status --exit-when-healthy
#
# The configuration is image-cluster.toml, which is the cluster.toml of the image; cluster.env says what is different
# here. A node is who its volume says: it may come back with another address.
#
# `keys` makes all keys once, and gives each container a volume with its own secrets and the public files of all others.
# After a change of keys (`docker compose run --rm --entrypoint carillon keys keys rotate n1`) start `keys` again: nodes
# read their directory again by themselves. Commands run in `ops`, as the admin, or in `scores`, as the producer.

# Docker keeps a container's log without bound unless it is told otherwise. Podman keeps a single file of this size.
x-logging: &logging
  driver: json-file
  options: {max-size: 50m, max-file: "4"}

x-carillon: &carillon
  image: localhost/carillon:latest
  env_file: [cluster.env]
  networks: [carillon]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges"]
  stop_grace_period: 30s
  # This is a ceiling, not a reservation. It covers what the default [limits] admit, with copies and one node lost
  # (Docs/Production.md, "Memory"). Lower those limits before you lower it.
  mem_limit: ${CARILLON_MEMORY:-8g}
  pids_limit: 200
  logging: *logging

x-node: &node
  <<: *carillon
  restart: ${CARILLON_RESTART:-unless-stopped}
  depends_on:
    keys:
      condition: service_completed_successfully
    simulator:
      condition: service_started
  # The image has no curl. A container is healthy while its node takes callers.
  healthcheck:
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/7791 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q ' 200 ' <&3"]
    interval: 5s
    timeout: 5s
    retries: 3
    start_period: 30s

# A container that only waits for `docker compose exec`.
x-terminal: &terminal
  <<: *carillon
  restart: ${CARILLON_RESTART:-unless-stopped}
  depends_on:
    keys:
      condition: service_completed_successfully
  entrypoint: ["/bin/sh", "-c", "trap 'exit 0' TERM; while :; do sleep 3600 & wait; done"]

services:
  keys:
    <<: *carillon
    build:
      context: ..
      dockerfile: Deploy/Dockerfile
    entrypoint: ["/bin/sh", "-ec"]
    command:
      - |
        owners="node/n1 node/n2 node/n3 producer/scores admin/ops"
        for owner in $$owners; do
          test -e data/keys/$$owner.key || carillon keys new --role $${owner%/*} $${owner#*/}
        done
        # Files appear whole: nodes may read them at any time.
        give() { cp -p $$1 $$2.part; sync $$2.part; mv $$2.part $$2; sync $${2%/*}; }
        for owner in $$owners; do
          home=keys-of/$${owner#*/}
          mkdir -p $$home/node $$home/producer $$home/reader $$home/admin
          for file in data/keys/*/*.key data/keys/*/*.token data/keys/$$owner.key_secret data/keys/$$owner.next.key_secret; do
            test ! -e $$file || give $$file $$home/$${file#data/keys/}
          done
        done
        # What was withdrawn goes last: a key that has another file by now (carillon keys rotate) stays let in.
        for file in keys-of/*/*/*; do
          test -e data/keys/$${file#keys-of/*/} || { rm -f $$file; sync $${file%/*}; }
        done
    volumes:
      - keys:/var/lib/carillon/data/keys
      - keys-of-n1:/var/lib/carillon/keys-of/n1
      - keys-of-n2:/var/lib/carillon/keys-of/n2
      - keys-of-n3:/var/lib/carillon/keys-of/n3
      - keys-of-ops:/var/lib/carillon/keys-of/ops
      - keys-of-scores:/var/lib/carillon/keys-of/scores

  # The operator: docker compose exec ops carillon status
  ops:
    <<: *terminal
    hostname: ops
    volumes: ["keys-of-ops:/var/lib/carillon/data/keys:ro"]

  # The producer: docker compose exec scores carillon channel create match/7 --app cricket --as scores
  scores:
    <<: *terminal
    hostname: scores
    volumes: ["keys-of-scores:/var/lib/carillon/data/keys:ro"]

  simulator:
    <<: *carillon
    hostname: simulator
    restart: ${CARILLON_RESTART:-unless-stopped}
    command: ["apns-simulator", "--schemas", "match.json"]
    volumes: ["simulator:/var/lib/carillon/data/simulator"]

  n1:
    <<: *node
    hostname: n1
    command: ["node", "--name", "n1"]
    ports: ["127.0.0.1:7701:7701", "127.0.0.1:7781:7781"]
    volumes: ["n1:/var/lib/carillon/data/n1", "keys-of-n1:/var/lib/carillon/data/keys:ro", "simulator:/var/lib/carillon/data/simulator:ro"]

  n2:
    <<: *node
    hostname: n2
    command: ["node", "--name", "n2"]
    ports: ["127.0.0.1:7702:7701", "127.0.0.1:7782:7781"]
    volumes: ["n2:/var/lib/carillon/data/n2", "keys-of-n2:/var/lib/carillon/data/keys:ro", "simulator:/var/lib/carillon/data/simulator:ro"]

  n3:
    <<: *node
    hostname: n3
    command: ["node", "--name", "n3"]
    ports: ["127.0.0.1:7703:7701", "127.0.0.1:7783:7781"]
    volumes: ["n3:/var/lib/carillon/data/n3", "keys-of-n3:/var/lib/carillon/data/keys:ro", "simulator:/var/lib/carillon/data/simulator:ro"]

  # Figures and alerts at http://127.0.0.1:9090: docker compose -f Deploy/compose.yaml --profile monitoring up -d
  prometheus:
    image: ${PROMETHEUS_IMAGE:-docker.io/prom/prometheus:v3.5.0@sha256:63805ebb8d2b3920190daf1cb14a60871b16fd38bed42b857a3182bc621f4996}
    cap_drop: [ALL]
    security_opt: ["no-new-privileges"]
    mem_limit: 1g
    pids_limit: 200
    logging: *logging
    profiles: [monitoring]
    command: ["--config.file=/etc/carillon/prometheus.yaml"]
    networks: [carillon]
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./monitoring:/etc/carillon:ro"]

networks:
  carillon: {}

volumes:
  n1: {}
  n2: {}
  n3: {}
  keys: {}
  keys-of-n1: {}
  keys-of-n2: {}
  keys-of-n3: {}
  keys-of-ops: {}
  keys-of-scores: {}
  simulator: {}
