"""Read the units, settings and certificates of K3s on the machines."""

from base64 import b64decode
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import resource_text
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.core.yaml_lines import YamlDocument
from nasclustergui.local.certificates import parse_certificate
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.machines.service_catalog import K3S_API_PORT
from nasclustergui.machines.unit_files import ServiceStartConfig, parse_environment_file, parse_unit, unit_environment
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.k3s.hosts.model import (
    AGENT_UNIT,
    DEFAULT_CONFIG_FILE,
    DEFAULT_DATA_DIR,
    DEFAULT_ETCD_SNAPSHOT_DIR,
    GENERATED_CONFIG_HEADER,
    SERVER_UNIT,
    Datastore,
    HostSurvey,
    K3sHost,
)

READ_SECONDS = 10.0
_Tags = Mapping[str, Sequence[str]]
_SHORT_FLAGS = {"c": "config", "d": "data-dir"}


class _Unit(NamedTuple):
    name: str
    active_state: str
    start: ServiceStartConfig


def survey_hosts(nodes: Nodes, job: Job, names: Iterable[str] | None = None) -> HostSurvey:
    """Read the named machines, or all."""
    results = gather_outcomes(
        {name: partial(read_host, nodes[name]) for name in (nodes if names is None else names)}, job
    )
    hosts = (result for result in results.values() if isinstance(result, K3sHost) and result.unit)
    errors = {name: str(result) for name, result in results.items() if isinstance(result, NasError)}
    return HostSurvey(tuple(sorted(hosts, key=lambda host: not host.is_server)), errors)


def read_host(node: Node, job: Job) -> K3sHost:
    """Read one machine, and read it again if it turns out to use another configuration file or data directory."""
    host = _read_files(node, DEFAULT_DATA_DIR, DEFAULT_CONFIG_FILE, job)
    if host.config_file != DEFAULT_CONFIG_FILE:
        host = _read_files(node, DEFAULT_DATA_DIR, host.config_file, job)
    if host.data_dir != DEFAULT_DATA_DIR:
        host = _read_files(node, host.data_dir, host.config_file, job)
    return host


def _read_files(node: Node, data_dir: str, config_file: str, job: Job) -> K3sHost:
    command = shell(resource_text("k3s", "host.sh"), data_dir, config_file, timeout=READ_SECONDS)
    command = replace(command, include_in_recording=False, read_only=True)
    result = node.run(command, job)
    tags = parse_tagged_lines(result)
    if "first-pod" not in tags:  # The script of earlier recordings did not look for the datastore.
        tags["sqlite"] = []
    try:
        return parse_host(node.name, tags)
    except LookupError, ValueError:
        raise unexpected_output_error(node.name, replace(result, stdout="")) from None  # It may contain a token.


def parse_host(node: str, tags: _Tags) -> K3sHost:
    """Parse the output of host.sh."""
    hostname = tags["hostname"][0]
    configs = [decode_text(b64decode(encoded), errors="replace") for encoded in tags.get("config", ())]
    is_own = bool(configs) and configs[0].startswith(GENERATED_CONFIG_HEADER)
    units = list(_parse_units(tags, hostname))
    if not units:
        return K3sHost(node, kube_node_name=hostname.lower(), has_foreign_config=bool(configs) and not is_own)
    # Prefer a running unit, then one that is starting or has failed.
    unit = min(units, key=lambda unit: (unit.active_state != "active", unit.active_state == "inactive"))
    settings = merge_settings(unit.start.environment, configs, unit.start.argv)
    effective_settings = {name: values[-1] for name, values in settings.items() if values}
    has_plain_name = not (
        _is_enabled(effective_settings, "disable-agent") or _is_enabled(effective_settings, "with-node-id")
    )
    host = K3sHost(
        profile_node=node,
        unit=unit.name,
        is_server="server" in unit.start.argv,
        is_running=unit.active_state == "active",
        kube_node_name=effective_settings.get("node-name", hostname).lower() if has_plain_name else "",
        has_foreign_config=not is_own,
        data_dir=effective_settings.get("data-dir") or DEFAULT_DATA_DIR,
        config_file=effective_settings.get("config-file") or effective_settings.get("config") or DEFAULT_CONFIG_FILE,
        bind_address=effective_settings.get("bind-address", ""),
        api_port=int(effective_settings.get("https-listen-port", K3S_API_PORT)),
        datastore=_datastore(effective_settings, has_etcd_data="etcd" in tags),
        disabled_components=frozenset(
            name.strip() for value in settings.get("disable", ()) for name in value.split(",")
        ),
        cert_expires_at=_first_expiry(tags, of_authorities=False),
        ca_expires_at=_first_expiry(tags, of_authorities=True),
        etcd_snapshot_dir=effective_settings.get("etcd-snapshot-dir") or DEFAULT_ETCD_SNAPSHOT_DIR,
        first_pod_at=_first_pod_time(tags),
    )
    # The authorities confirm that this is the server's data directory.
    is_established_server = host.is_server and host.is_running and host.ca_expires_at is not None
    has_datastore = host.datastore is not Datastore.SQLITE or "sqlite" in tags
    return replace(host, lacks_datastore=is_established_server and not has_datastore)


def _first_pod_time(tags: _Tags) -> float | None:
    """For an unknown creation time, stat prints 0 or something other than a number."""
    seconds = "".join(tags.get("first-pod", ()))
    return float(seconds) if seconds.isdecimal() and seconds != "0" else None


def _parse_units(tags: _Tags, hostname: str) -> Iterator[_Unit]:
    """Yield the units that run K3s, but not others with a similar name, such as a backup job."""
    for name, active_state, text in map(str.split, tags.get("unit", ())):
        service = parse_unit([decode_text(b64decode(text), errors="replace")], unit=name, host=hostname)
        environment = unit_environment(service)
        for encoded in tags.get(f"environment:{name}", ()):
            environment |= parse_environment_file(decode_text(b64decode(encoded), errors="replace"))
        start = ServiceStartConfig(service, environment)
        if name in (SERVER_UNIT, AGENT_UNIT) or " ".join(start.argv[:2]).endswith(("k3s server", "k3s agent")):
            yield _Unit(name, active_state, start)


def _is_enabled(settings: Mapping[str, str], flag: str) -> bool:
    return settings.get(flag, "false").lower() not in ("false", "no", "off", "0")


def _datastore(settings: Mapping[str, str], *, has_etcd_data: bool) -> Datastore:
    if _is_enabled(settings, "disable-etcd"):
        return Datastore.OTHER_SERVERS
    if has_etcd_data:  # K3s then ignores `datastore-endpoint`.
        return Datastore.EMBEDDED_ETCD
    return Datastore.EXTERNAL if settings.get("datastore-endpoint") else Datastore.SQLITE


def merge_settings(environment: Mapping[str, str], configs: Sequence[str], argv: Sequence[str]) -> dict[str, list[str]]:
    """Return the values by flag name. A file overrides those before it, and "name+" appends.

    K3s puts the files' values before its arguments (pkg/configfilearg/parser.go), so flags add to a list.
    """
    settings = {
        name.removeprefix("K3S_").lower().replace("_", "-"): [value]
        for name, value in environment.items()
        if name.startswith("K3S_")
    }
    for config in configs:
        data = YamlDocument(config).data
        for key, value in data.items() if isinstance(data, dict) else ():
            name = key.removesuffix("+")
            earlier = settings.get(name, []) if key.endswith("+") else []
            settings[name] = [*earlier, *map(str, value if isinstance(value, list) else [value])]
    for word, following in zip(argv, [*argv[1:], ""], strict=False):
        if word.startswith("-"):
            name, equals, value = word.lstrip("-").partition("=")
            settings.setdefault(_SHORT_FLAGS.get(name, name), []).append(value if equals else following)
    return settings


def _first_expiry(tags: _Tags, *, of_authorities: bool) -> float | None:
    files = (line.split() for line in tags.get("certificate", ()))
    certificates = (parse_certificate(b64decode(pem)) for name, pem in files if name.endswith("-ca") == of_authorities)
    return min((certificate.not_after for certificate in certificates), default=None)
