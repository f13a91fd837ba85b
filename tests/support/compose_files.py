"""Sample Compose files, one for each common style. `SIBLING_FILES` holds the other files in their folder."""

SIBLING_FILES = {
    ".env": b"TAG=1\nexport DATA=\"/data/shop\"  # on each node\nUNUSED='a b'\n",
    "web.env": b"# of the shop\r\nMODE=live\r\n  LEVEL=3\r\nHOME_PAGE\r\n",
    "exported.env": b"export A=1\n",
    "key.txt": b"s3cret key\n",
    "site.conf": b"listen 80\n",
}

FILES = {
    "short": """\
version: "3"
services:
  web:
    image: web:1
    command: serve --title "My shop" --price '5 $$'
    ports: ["8081:80", 9000, "7000-7001:7000-7001/udp"]
    volumes: [data:/srv, /var/log:/logs:ro, "cache:/cache:nocopy", /scratch]
    environment: [MODE=live, "TEXT=a=b", EMPTY=]
    labels: [shop.name=web, shop.flag]
volumes:
  data:
  cache:
""",
    "long": """\
version: "3.8"
services:
  web:
    image: web:1
    entrypoint: ["/bin/web"]
    ports:
      - {target: 80, published: 8082, protocol: tcp, mode: host}
      - target: 443
    volumes:
      - {type: volume, source: data, target: /srv, volume: {nocopy: true}}
      - {type: bind, source: /var/log, target: /logs, read_only: true, bind: {propagation: rslave}}
      - {type: tmpfs, target: /fast, tmpfs: {size: 1048576}}
volumes:
  data:
    driver: local
    driver_opts: {type: tmpfs, device: tmpfs}
    labels: {keep: "yes"}
""",
    "anchors": """\
x-often: &often
  deploy: &deploy
    restart_policy: {condition: on-failure, delay: 5s, max_attempts: 3, window: 2m}
  logging: {driver: json-file, options: {max-size: 10m, max-file: 3}}
services:
  one:
    <<: *often
    image: web:1
  two:
    <<: [*often, {image: web:1, user: "1000:1000"}]
    image: web:2
    deploy:
      <<: *deploy
      replicas: 2
""",
    "variables": """\
services:
  web:
    image: "web:${TAG}"
    hostname: ${NAME:-shop}
    environment:
      DATA: $DATA
      PRICE: 5 $$
      FROM_OUTSIDE:
      NUMBER: 022
      TIME: 12:30
      SHARE: 1.50
    deploy: {replicas: "${COUNT:-2}"}
    tty: ${TTY-true}
""",
    "networks": """\
services:
  web:
    image: web:1
    networks:
      front: {aliases: [shop, store]}
      back:
  db:
    image: web:1
    networks: [back]
  alone:
    image: web:1
networks:
  front: {driver: overlay, attachable: true, ipam: {config: [{subnet: 10.99.1.0/24}]}}
  back: {internal: true, name: shared-back}
""",
    "contents": """\
services:
  web:
    image: web:1
    secrets:
      - key
      - {source: key, target: tls.key, uid: "33", gid: "33", mode: 0400}
    configs: [{source: site, target: /etc/site.conf}]
secrets:
  key: {file: ./key.txt, labels: {of: shop}}
configs:
  site: {file: site.conf, name: "site-${TAG}"}
""",
    "policies": """\
services:
  web:
    image: web:1
    stop_grace_period: 1m30s
    healthcheck: {test: ["CMD", "true"], interval: 1m, timeout: 1.5s, retries: 5, start_period: 500ms}
    deploy:
      replicas: 3
      endpoint_mode: dnsrr
      labels: {shop.kind: front}
      update_config: {parallelism: 2, delay: 10s, order: start-first, failure_action: rollback, monitor: 20s}
      rollback_config: {delay: 1s, max_failure_ratio: 0.5}
      resources:
        limits: {cpus: "0.50", memory: 50M, pids: 100}
        reservations: {cpus: "0.1", memory: 20m}
  quiet:
    image: web:1
    healthcheck: {disable: true}
    restart: on-failure:4
""",
    "placement": """\
services:
  agent:
    image: web:1
    deploy:
      mode: global
      placement: {constraints: [node.platform.os == linux, node.labels.disk!=slow]}
  spread:
    image: web:1
    deploy:
      placement: {preferences: [{spread: node.labels.rack}, {spread: node.labels.row}], max_replicas_per_node: 1}
""",
    "env_file": """\
services:
  web:
    image: web:1
    env_file: [./web.env]
    environment: {LEVEL: 4}
""",
    "kernel": """\
services:
  web:
    image: web:1
    init: true
    read_only: true
    stdin_open: true
    cap_add: [net_admin, SYS_TIME]
    cap_drop: [ALL]
    sysctls: {net.core.somaxconn: 1024}
    ulimits: {nproc: 65535, nofile: {soft: 20000, hard: 40000}}
    dns: 9.9.9.9
    dns_search: [example.org]
    extra_hosts: ["db:10.0.0.5", "other=10.0.0.6"]
    stop_signal: SIGINT
    working_dir: /srv
""",
    "text": """\
services:
  web:
    image: web:1
    command:
      - sh
      - -c
      - |
        echo "Grüße — 😀"
        exec web
    environment:
      QUOTED: "tab\\tand \\"quotes\\""
      FOLDED: >-
        one
        line
""",
    "ignored": """\
services:
  web:
    build: .
    image: web:1
    container_name: web
    depends_on: [db]
    restart: always
    ports: ["127.0.0.1:8083:80"]
    volumes: ["./site:/srv"]
    privileged: true
  db:
    image: web:1
    restart: "no"
    expose: [5432]
""",
}


def read_sibling_file(name: str) -> bytes:
    """Return the content of a sibling file."""
    if name.removeprefix("./") not in SIBLING_FILES:
        raise FileNotFoundError(name)
    return SIBLING_FILES[name.removeprefix("./")]
