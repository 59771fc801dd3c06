# Three nodes with three copies of each key. Clients on this machine use the ports 7101, 7201 and 7301.
name: cartwheel

x-node: &node
  build:
    context: ../..
    dockerfile: config/containers/Containerfile
  restart: unless-stopped
  stop_grace_period: 5m
  healthcheck:
    test: [CMD, cartwheel, status, --check]
    interval: 10s
    start_period: 1m

x-cluster: &cluster
  CARTWHEEL_SECRET: ${CARTWHEEL_SECRET:-} # from `cartwheel secret new`; empty: the cluster is open
  CARTWHEELD_CLUSTER_NAME: cartwheel
  CARTWHEELD_CLUSTER_N: "3"
  CARTWHEELD_CLUSTER_SEEDS: tcp://node1:7103 tcp://node2:7103 tcp://node3:7103

services:
  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *cluster
      CARTWHEELD_NODE_NAME: node1
    ports: ["127.0.0.1:7101:7101"]
    volumes: ["node1:/var/lib/cartwheel"]
  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *cluster
      CARTWHEELD_NODE_NAME: node2
    ports: ["127.0.0.1:7201:7101"]
    volumes: ["node2:/var/lib/cartwheel"]
  node3:
    <<: *node
    hostname: node3
    environment:
      <<: *cluster
      CARTWHEELD_NODE_NAME: node3
    ports: ["127.0.0.1:7301:7101"]
    volumes: ["node3:/var/lib/cartwheel"]

volumes:
  node1:
  node2:
  node3:
