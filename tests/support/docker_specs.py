"""Helpers that build service specs for tests, either explicitly or at random."""

from collections.abc import Callable, Sequence
from random import Random

from nasclustergui.subsystems.docker.model import ServiceSpec

Values = str | int | tuple[str, ...]

ENV = ("A=1", "A=2", "B=a b", 'DB_PASSWORD=it\'s\n$HOME `x` "y"', "DB_PASSWORD=other", "EMPTY=", "URL=http://x/?a=b,c")
MOUNTS = (
    "type=volume,source=data,target=/data,volume-nocopy=true",
    "type=volume,source=data,target=/data,volume-driver=local,volume-label=a=b,volume-opt=type=nfs",
    'type=bind,"source=/srv/with, comma",target=/srv,readonly,bind-propagation=rslave',
    "type=tmpfs,target=/run,tmpfs-size=1048576,tmpfs-mode=1777",
    "type=volume,target=/var/cache",
)
PORTS = (
    *("8080:80", "8081:80", "80"),
    *(f"published={port},target={port},protocol={kind},mode=host" for port, kind in ((53, "udp"), (443, "tcp"))),
)
NETWORKS = ("back", "name=front,alias=a,alias=b", "front")
FILES = ("one", "source=one,target=/etc/one,uid=33,gid=33,mode=0400", "two")
HEALTH_CHECKS: tuple[dict[str, Values], ...] = (
    {},
    {"health_cmd": "none"},
    {
        "health_cmd": "wget -q 'http://localhost' || exit 1",
        "health_interval": "10s",
        "health_timeout": "2.5s",
        "health_start_period": "30s",
        "health_retries": 3,
    },
    {"health_cmd": "true"},
    {"health_interval": "7.5s"},
)
ROLLOUTS: tuple[dict[str, Values], ...] = (
    {},
    {
        "parallelism": 2,
        "delay": "10s",
        "failure_action": "continue",
        "monitor": "30s",
        "max_failure_ratio": "0.25",
        "order": "start-first",
    },
    {"order": "start-first"},
    {"parallelism": 0, "delay": "1s"},
)
OTHER_FLAGS = {
    "hostname": "web",
    "workdir": "/srv",
    "user": "33:33",
    "stop_signal": "SIGINT",
    "stop_grace_period": "1m30s",
    "tty": "true",
    "read_only": "true",
    "init": "true",
    "limit_pids": "100",
    "group": ("audio", "video"),
    "cap_add": ("CAP_NET_ADMIN", "CAP_SYS_TIME"),
    "cap_drop": "CAP_CHOWN",
    "sysctl": ("net.core.somaxconn=512", "net.ipv4.ip_forward=1"),
    "ulimit": ("nofile=1024:2048", "nproc=10:10"),
    "dns": "10.0.0.1",
    "dns_search": "example.org",
    "dns_option": "ndots:2",
    "host": ("db:10.0.0.5", "ldap:10.0.0.6"),
    "generic_resource": "gpu=2",
}
LOG: dict[str, Values] = {"log_driver": "json-file", "log_opt": ("max-file=3", "max-size=10m")}


def spec(name: str, image: str = "", digest: str = "", **flags: Values) -> ServiceSpec:
    """Build a spec. `flags` are those of `docker service create`, with normalized values."""
    return with_flags(ServiceSpec.from_settings({"name": (name,), "image": (image,)}, digest), **flags)


def with_flags(of: ServiceSpec, **flags: Values) -> ServiceSpec:
    """Return a copy of the spec with these flags replaced."""
    for flag, values in flags.items():
        of = of.with_setting(flag.replace("_", "-"), *(values if isinstance(values, tuple) else (str(values),)))
    return of


def random_spec(rng: Random, name: str, image: str = "shop/web:1") -> ServiceSpec:
    """Return a random spec that Docker 20.10 accepts. The same seed gives the same spec."""

    def subset[T](items: Sequence[T], key: Callable[[T], object] = lambda item: item) -> tuple[T, ...]:
        """Return a random subset with distinct keys."""
        chosen = {key(item): item for item in rng.sample(items, rng.randrange(len(items) + 1)) if rng.random() < 0.6}
        return tuple(chosen.values())

    def rollout(kind: str) -> dict[str, Values]:
        return {f"{kind}_{flag}": value for flag, value in rng.choice(ROLLOUTS).items()}

    mode = rng.choice(("replicated", "replicated", "global"))
    ports = subset(PORTS, lambda port: port.rpartition(":")[2])
    flags: dict[str, Values] = {
        "mode": mode,
        "replicas": rng.randrange(4) if mode == "replicated" else 1,
        "entrypoint": rng.choice(("", "/bin/sh -c")),
        "args": rng.choice(("", "httpd -f 'it'\"'\"'s $HOME' '#no' ''", "'sleep 1000'")),
        "env": subset(ENV, entry_name),
        "label": subset(("a=1", "a=2", "shop.color=dark blue"), entry_name),
        "container_label": subset(("b=1", "b=2=3"), entry_name),
        "publish": ports,
        "mount": subset(MOUNTS, lambda mount: mount.partition("target=")[2].partition(",")[0]),
        "network": subset(NETWORKS, lambda to: "front" in to),
        "secret": subset(FILES),
        "config": subset(FILES),
        "constraint": subset(("node.role==worker", "node.labels.disk != ssd", "node.platform.os==linux")),
        "placement_pref": rng.choice(
            ((), ("spread=node.labels.rack",), ("spread=node.labels.b", "spread=node.labels.a"))
        ),
        "replicas_max_per_node": rng.choice((0, 2)) if mode == "replicated" else 0,
        "endpoint_mode": "vip" if ports else rng.choice(("vip", "dnsrr")),
        **rng.choice(({}, {"limit_cpu": "0.5", "limit_memory": "512M"}, {"limit_memory": 10**9 + 1})),
        **rng.choice(({}, {"reserve_cpu": "0.125"}, {"reserve_memory": "8M"})),
        **rng.choice(({}, {"restart_condition": "none"}, {"restart_condition": "on-failure", "restart_delay": "1.5s"})),
        **rng.choice(HEALTH_CHECKS),
        **rollout("update"),
        **rollout("rollback"),
        **dict(subset([*OTHER_FLAGS.items()])),
        **rng.choice(({}, LOG)),
    }
    return spec(name, image, **flags)


def entry_name(entry: str) -> str:
    return entry.partition("=")[0]
