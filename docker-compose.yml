# Three nodes that find each other:  docker compose up
# Query any of them:                 curl 'localhost:5001/consensus?feature0=5.1&feature1=3.5&feature2=1.4&feature3=0.2'
# Join a team instead:               CAUCUS_JOIN="https://ab12.ngrok-free.app/#join=TOKEN" docker compose up knn
# Host a team, by an SSH tunnel:     CAUCUS_TUNNEL=srv.us docker compose up
# Or behind "ngrok http 5001":       CAUCUS_PUBLIC_URL=https://ab12.ngrok-free.app docker compose up
# Its invitation:                    docker compose exec knn /caucus invite
# A team of eight replicas:          docker compose build && docker compose up --scale replica=8 replica
#
# On a Mac, AirPlay uses port 5000:  RANDFOREST_PORT=5050 docker compose up
# See docs/guides/deployment.md.
name: caucus

x-node: &node
  image: caucus:local
  pull_policy: never # knn builds it
  environment: &environment
    CAUCUS_JOIN: ${CAUCUS_JOIN:-}
    CAUCUS_STATE_DIR: /state
  init: true
  read_only: true
  tmpfs: ["/tmp:mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  healthcheck: &health
    test: ["CMD", "/caucus", "healthcheck"]
    interval: 2s
    timeout: 3s
    retries: 5
    start_period: 10s

services:
  randforest:
    <<: *node
    command: [serve, --config, /configs/randforest.yaml]
    ports: ["127.0.0.1:${RANDFOREST_PORT:-5000}:5000"]
    volumes: ["randforest:/state", "shared:/shared"]

  knn:
    <<: *node
    build: . # only here: Compose fails if several services build the same image at once
    command: [serve, --config, /configs/knn.yaml]
    environment: # only here: one address leads to one node
      <<: *environment
      CAUCUS_PUBLIC_URL: ${CAUCUS_PUBLIC_URL:-}
      CAUCUS_TUNNEL: ${CAUCUS_TUNNEL:-}
    ports: ["127.0.0.1:${KNN_PORT:-5001}:5001"]
    volumes: ["knn:/state", "shared:/shared"]

  svm:
    <<: *node
    command: [serve, --config, /configs/svm.yaml]
    ports: ["127.0.0.1:${SVM_PORT:-5002}:5002"]
    volumes: ["svm:/state", "shared:/shared"]

  replica: # starts only if it is named
    <<: *node
    profiles: [replicas]
    command: [serve, --config, /configs/replica.yaml]
    ports: ["127.0.0.1::5001"] # "docker compose port replica 5001" shows one
    volumes: [/state, "shared:/shared"]

volumes:
  randforest:
  knn:
  svm:
  shared: # holds the team's token
