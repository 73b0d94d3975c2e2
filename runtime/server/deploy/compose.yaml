# Three servers on one machine, to try them out. Only this machine reaches their client ports.
#   export PEER_SECRET=$(openssl rand -hex 16)
#   docker compose -f runtime/server/deploy/compose.yaml up
x-server: &server
  # Without `image`, each service builds its own tag. Concurrent builds of one tag can fail.
  build:
    context: ../../..
    dockerfile: runtime/server/deploy/Dockerfile
  restart: on-failure
  # Exit code 3 means that this server was removed from the cluster, so it must not count as a failure.
  entrypoint:
    - sh
    - -c
    - |
      trap 'kill $$!; wait $$!; exit $$?' TERM INT
      raftchart serve "$$@" &
      wait $$!
      code=$$?
      [ $$code = 3 ] || exit $$code
    - raftchart # The name of the script. The flags in a service's `command` follow it.
  stop_grace_period: 60s
  secrets: [peer-secret]

# Flags, a config file and RAFTCHART_… variables override ETCD_… variables.
x-environment: &environment
  ETCD_INITIAL_CLUSTER: n1=https://n1:2380,n2=https://n2:2380,n3=https://n3:2380
  ETCD_LISTEN_PEER_URLS: https://0.0.0.0:2380
  ETCD_PEER_SECRET_FILE: /run/secrets/peer-secret

services:
  n1:
    <<: *server
    environment: { <<: *environment, ETCD_NAME: n1 }
    ports: ['127.0.0.1:2379:2379']
    volumes: ['n1:/data']
  n2:
    <<: *server
    environment: { <<: *environment, ETCD_NAME: n2 }
    ports: ['127.0.0.1:2381:2379']
    volumes: ['n2:/data']
  n3:
    <<: *server
    environment: { <<: *environment, ETCD_NAME: n3 }
    ports: ['127.0.0.1:2383:2379']
    volumes: ['n3:/data']

volumes: { n1: {}, n2: {}, n3: {} }

secrets:
  peer-secret: { environment: PEER_SECRET }
