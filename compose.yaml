# Three nodes and one APNs simulator on this machine (Docs/Hosting.md):
#
#     docker compose up -d
#     docker exec carillon carillon status --exit-when-healthy
#     docker exec carillon cat data/console-password     # for http://127.0.0.1:7781/
#     docker compose up -d n4 n5                         # adds two nodes
#
# For more variables on every node, such as your APNs key, put CARILLON_ENV_FILE=cluster.env in the file .env.
name: carillon

x-environment: &environment
  CARILLON_PEERS: n1,n2,n3
  CARILLON_SECRET_FILE: /var/lib/carillon/shared/secret
  # Plain HTTP is open to the containers' network, and published only on loopback.
  CARILLON_THIS_NODE_HTTP: tcp://*:7781
  CARILLON_THIS_NODE_PHONES: tcp://*:7771
  CARILLON_THIS_NODE_PROBES: tcp://*:7791
  CARILLON_SIMULATOR_STARTS_WITH_NODE: "false"
  CARILLON_SIMULATOR_CONTROL_SOCKET: /var/lib/carillon/shared/simulator.sock
  CARILLON_ENVIRONMENT_SIMULATOR_SEND_HOST: simulator
  CARILLON_ENVIRONMENT_SIMULATOR_MANAGE_HOST: simulator
  CARILLON_NETWORK_NO_PROXY: simulator

x-logging: &logging
  driver: json-file
  options: {max-size: 50m, max-file: "4"}

x-container: &container
  # Compose builds only a missing image, so the tag changes with each release.
  image: localhost/carillon:0.10.0
  working_dir: /var/lib/carillon/single
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges"]
  logging: *logging

x-service: &service
  <<: *container
  pull_policy: never
  env_file: ["${CARILLON_ENV_FILE:-Deploy/empty.env}"]
  restart: unless-stopped
  stop_grace_period: 30s
  # A ceiling, not a reservation (Docs/Production.md, "Memory").
  mem_limit: ${CARILLON_MEMORY:-8g}
  depends_on:
    secret: {condition: service_completed_successfully}

x-node: &node
  <<: *service
  healthcheck:
    test: ["CMD", "curl", "--silent", "--fail", "--noproxy", "127.0.0.1", "http://127.0.0.1:7791/ready"]
    interval: 5s
    start_period: 60s

services:
  # Creates the cluster's secret once.
  secret:
    <<: *container
    build: {context: ., dockerfile: Deploy/Dockerfile}
    working_dir: /var/lib/carillon/shared
    entrypoint: ["/bin/sh", "-ec", "umask 077; test -s secret || openssl rand -hex 32 >secret"]
    volumes: ["shared:/var/lib/carillon/shared"]

  simulator:
    <<: *service
    command: ["apns-simulator", "--container", "--watch"]
    environment:
      <<: *environment
      CARILLON_NAME: n1
      CARILLON_SIMULATOR_HOST: 0.0.0.0
    volumes: ["apns:/var/lib/carillon/single", "shared:/var/lib/carillon/shared"]

  n1:
    <<: *node
    container_name: carillon
    labels: {carillon.node: n1}
    environment:
      <<: *environment
      CARILLON_NAME: n1
      CARILLON_THIS_NODE_ADVERTISE_AS: producers=127.0.0.1:7701
    ports: ["127.0.0.1:7701:7701", "127.0.0.1:7771:7771", "127.0.0.1:7781:7781"]
    volumes: ["node-1:/var/lib/carillon/single", "shared:/var/lib/carillon/shared"]

  n2:
    <<: *node
    container_name: carillon-n2
    labels: {carillon.node: n2}
    environment:
      <<: *environment
      CARILLON_NAME: n2
      CARILLON_THIS_NODE_ADVERTISE_AS: producers=127.0.0.1:7702
    ports: ["127.0.0.1:7702:7701", "127.0.0.1:7772:7771", "127.0.0.1:7782:7781"]
    volumes: ["node-2:/var/lib/carillon/single", "shared:/var/lib/carillon/shared"]

  n3:
    <<: *node
    container_name: carillon-n3
    labels: {carillon.node: n3}
    environment:
      <<: *environment
      CARILLON_NAME: n3
      CARILLON_THIS_NODE_ADVERTISE_AS: producers=127.0.0.1:7703
    ports: ["127.0.0.1:7703:7701", "127.0.0.1:7773:7771", "127.0.0.1:7783:7781"]
    volumes: ["node-3:/var/lib/carillon/single", "shared:/var/lib/carillon/shared"]

  n4:
    <<: *node
    profiles: [more]
    container_name: carillon-n4
    labels: {carillon.node: n4}
    environment:
      <<: *environment
      CARILLON_NAME: n4
      CARILLON_PEERS: n1,n2,n3,n4
      CARILLON_THIS_NODE_ADVERTISE_AS: producers=127.0.0.1:7704
    ports: ["127.0.0.1:7704:7701", "127.0.0.1:7774:7771", "127.0.0.1:7784:7781"]
    volumes: ["node-4:/var/lib/carillon/single", "shared:/var/lib/carillon/shared"]

  n5:
    <<: *node
    profiles: [more]
    container_name: carillon-n5
    labels: {carillon.node: n5}
    environment:
      <<: *environment
      CARILLON_NAME: n5
      CARILLON_PEERS: n1,n2,n3,n5
      CARILLON_THIS_NODE_ADVERTISE_AS: producers=127.0.0.1:7705
    ports: ["127.0.0.1:7705:7701", "127.0.0.1:7775:7771", "127.0.0.1:7785:7781"]
    volumes: ["node-5:/var/lib/carillon/single", "shared:/var/lib/carillon/shared"]

  # Metrics and alerts at http://127.0.0.1:9090: docker compose --profile monitoring up -d
  prometheus:
    image: ${PROMETHEUS_IMAGE:-docker.io/prom/prometheus:v3.5.0@sha256:63805ebb8d2b3920190daf1cb14a60871b16fd38bed42b857a3182bc621f4996}
    cap_drop: [ALL]
    security_opt: ["no-new-privileges"]
    mem_limit: 1g
    pids_limit: 200
    logging: *logging
    profiles: [monitoring]
    command: ["--config.file=/etc/carillon/prometheus.yaml"]
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./Deploy/monitoring:/etc/carillon:ro"]

volumes:
  shared: {}
  apns: {}
  node-1: {}
  node-2: {}
  node-3: {}
  node-4: {}
  node-5: {}
