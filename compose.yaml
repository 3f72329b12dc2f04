# SPDX-License-Identifier: Apache-2.0
#
# 'docker compose up' builds Cairn and runs three members. The console is at http://localhost:2379/console.
# The store has no passwords and no TLS, so its ports are published on localhost only.

x-member: &member
  image: cairn:local
  pull_policy: never
  read_only: true
  restart: unless-stopped
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 15s
    timeout: 15s
    start_period: 1m

x-cluster: &cluster
  ETCD_DATA_DIR: /var/lib/cairn/data
  ETCD_INITIAL_CLUSTER: m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380

# Members advertise their ports on the host, because the console queries each of them from the browser.
services:
  m1:
    <<: *member
    # Only one service builds the image. Without BuildKit, each would run Maven.
    build: .
    environment:
      <<: *cluster
      ETCD_NAME: m1
      ETCD_ADVERTISE_CLIENT_URLS: http://localhost:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://m1:2380
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["m1:/var/lib/cairn"]

  m2:
    <<: *member
    environment:
      <<: *cluster
      ETCD_NAME: m2
      ETCD_ADVERTISE_CLIENT_URLS: http://localhost:22379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://m2:2380
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["m2:/var/lib/cairn"]

  m3:
    <<: *member
    environment:
      <<: *cluster
      ETCD_NAME: m3
      ETCD_ADVERTISE_CLIENT_URLS: http://localhost:32379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://m3:2380
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["m3:/var/lib/cairn"]

volumes:
  m1:
  m2:
  m3:
