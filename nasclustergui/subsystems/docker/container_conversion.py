"""Convert a standalone container into a service, and report what cannot be carried over."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import parse_size
from nasclustergui.subsystems.docker.flags import (
    SERVICE_FLAGS,
    VALUE_KINDS,
    PublishedPort,
    extract_settings,
    format_go_duration,
    format_mount,
    format_values,
    get_by_dotted_path,
)
from nasclustergui.subsystems.docker.model import ServiceSpec

InspectData = Mapping[str, Any]

# Keys of HostConfig that are translated, or that Docker fills in by itself. `SERVICE_FLAGS` lists the options of
# `docker service create`; `flag.container` is the path of the same setting in a container's inspect data.
_HANDLED = {
    *(flag.container.split(".")[1] for flag in SERVICE_FLAGS.values() if flag.container.startswith("HostConfig.")),
    *("AutoRemove", "Binds", "Mounts", "Tmpfs", "MemoryReservation", "NetworkMode", "PortBindings", "RestartPolicy"),
    *("CgroupnsMode", "ConsoleSize", "ContainerIDFile", "Isolation", "MaskedPaths", "ReadonlyPaths", "MemorySwap"),
}
# Key of HostConfig → its option of `docker run`. Other keys are reported by their name in the API.
_OPTION_NAMES = {
    "Privileged": "--privileged",
    "Devices": "--device",
    "DeviceRequests": "--gpus",
    "DeviceCgroupRules": "--device-cgroup-rule",
    "Links": "--link",
    "VolumesFrom": "--volumes-from",
    "VolumeDriver": "--volume-driver",
    "PidMode": "--pid",
    "IpcMode": "--ipc",
    "UTSMode": "--uts",
    "UsernsMode": "--userns",
    "SecurityOpt": "--security-opt",
    "ShmSize": "--shm-size",
    "Runtime": "--runtime",
    "PublishAllPorts": "--publish-all",
    "CgroupParent": "--cgroup-parent",
    "CpusetCpus": "--cpuset-cpus",
    "CpusetMems": "--cpuset-mems",
    "CpuShares": "--cpu-shares",
    "CpuPeriod": "--cpu-period",
    "CpuQuota": "--cpu-quota",
    "BlkioWeight": "--blkio-weight",
    "MemorySwappiness": "--memory-swappiness",
    "OomKillDisable": "--oom-kill-disable",
    "OomScoreAdj": "--oom-score-adj",
    "StorageOpt": "--storage-opt",
}
_DEFAULTS: dict[str, tuple[Any, ...]] = {
    "IpcMode": ("private", "shareable"),
    "ShmSize": (64 * 1024**2,),
    "Runtime": ("runc",),
    "MemorySwappiness": (-1,),
}
_CONFIG_OPTION_NAMES = {"Domainname": "--domainname", "MacAddress": "--mac-address", "OpenStdin": "--interactive"}
_TMPFS_DEFAULTS = ("", "rw", "noexec", "nosuid", "nodev")


def spec_from_container(raw: InspectData, image: InspectData | None = None) -> tuple[ServiceSpec, tuple[str, ...]]:
    """Return the container's settings as a service spec, and notes on what cannot be carried over.

    Args:
        raw: The API's inspect data for the container.
        image: The Config of its image. Values that come from the image are not repeated in the service.
    """
    host_config = raw["HostConfig"]
    inherited = image or {}
    config = {key: value for key, value in raw["Config"].items() if value != inherited.get(key)}
    if "Entrypoint" in config:  # a custom entrypoint discards the image's arguments
        config["Cmd"] = raw["Config"].get("Cmd")
    config["Image"] = raw["Config"]["Image"]
    settings = extract_settings({**raw, "Config": config}, "container")

    bindings = host_config.get("PortBindings") or {}
    ports = [(*port.split("/"), binding) for port, port_bindings in bindings.items() for binding in port_bindings or ()]
    labels = [
        label for label in format_values(config.get("Labels")) if label not in format_values(inherited.get("Labels"))
    ]
    tmpfs = [_tmpfs(target, options) for target, options in (host_config.get("Tmpfs") or {}).items()]
    default_logging = not settings["log-opt"] and settings["log-driver"] == ["json-file"]
    settings |= {
        "name": [raw["Name"].strip("/")],
        "env": [entry for entry in settings["env"] if entry not in (inherited.get("Env") or ())],
        "container-label": [label for label in labels if not label.startswith("com.docker.compose.")],
        "publish": [
            str(PublishedPort(int(port), int(host_binding.get("HostPort") or 0), protocol))
            for port, protocol, host_binding in ports
        ],
        "mount": [*_mounts(raw), *(text for text, _dropped in tmpfs)],
        "network": ["host"] if host_config.get("NetworkMode") == "host" else [],
        "log-driver": [] if default_logging else settings["log-driver"],
        "hostname": _hostname(raw),
        "reserve-memory": format_values(host_config.get("MemoryReservation") or None, VALUE_KINDS["size"].from_api),
    }
    stop_timeout = raw["Config"].get("StopTimeout")
    if stop_timeout is not None and stop_timeout >= 0:
        settings["stop-grace-period"] = [format_go_duration(stop_timeout)]
    if get_by_dotted_path(host_config, "RestartPolicy.Name") == "on-failure":
        attempts = get_by_dotted_path(host_config, "RestartPolicy.MaximumRetryCount") or 0
        settings |= {"restart-condition": ["on-failure"], "restart-max-attempts": [str(attempts)]}

    options = [*_unsupported_options(raw), *(option for _text, dropped in tmpfs for option in dropped)]
    addresses = {host_binding.get("HostIp") for _port, _protocol, host_binding in ports} - {None, "", "0.0.0.0", "::"}
    networks = {*(get_by_dotted_path(raw, "NetworkSettings.Networks") or ())} - {"bridge", "host", "none"}
    directories = [entry["Source"] for entry in raw["Mounts"] if entry["Type"] == "bind"]
    caveats: dict[str, Iterable[str]] = {
        _("Services do not support these options: {names}."): options,
        _(
            "The container's ports are published only on {names}; a service publishes them on all addresses of all "
            "nodes."
        ): addresses,
        _(
            "The new service is not attached to these networks: {names}. "
            "Containers that reach this container by name there must be migrated too."
        ): networks,
        _("These directories may be missing on other nodes: {names}."): directories,
    }
    notes = tuple(text.format(names=", ".join(sorted(items))) for text, items in caveats.items() if items)
    return ServiceSpec.from_settings(settings), notes


def _hostname(raw: InspectData) -> list[str]:
    """Return the explicit host name.

    Without --hostname, it is the container's short ID or comes from a shared namespace.
    """
    name = raw["Config"].get("Hostname") or ""
    network = raw["HostConfig"].get("NetworkMode") or ""
    shared = network == "host" or network.startswith("container:") or raw["HostConfig"].get("UTSMode") == "host"
    return [name] if name and name != raw["Id"][:12] and not shared else []


def _mounts(raw: InspectData) -> Iterator[str]:
    """Yield the mounts. Those given with --mount already have the format of a service, with all their options."""
    mount_from_api = VALUE_KINDS["mount"].from_api
    requested = {entry["Target"]: entry for entry in raw["HostConfig"].get("Mounts") or ()}
    for entry in raw["Mounts"]:
        target = entry["Destination"]
        if entry["Type"] == "tmpfs" and target in (raw["HostConfig"].get("Tmpfs") or ()):
            continue
        source = entry.get("Name") or entry.get("Source") or ""
        mount_spec = {**requested.get(target, {}), "Type": entry["Type"], "Source": source, "Target": target}
        mount_spec["ReadOnly"] = not entry["RW"]
        if entry["Type"] == "bind" and entry.get("Propagation", "") not in ("", "rprivate"):
            mount_spec["BindOptions"] = {**(mount_spec.get("BindOptions") or {}), "Propagation": entry["Propagation"]}
        if entry["Type"] == "volume":
            options = dict(mount_spec.get("VolumeOptions") or {})
            if "nocopy" in (entry.get("Mode") or "").split(","):
                options["NoCopy"] = True
            if entry.get("Driver", "") not in ("", "local"):
                options.setdefault("DriverConfig", {"Name": entry["Driver"]})
            mount_spec["VolumeOptions"] = options
        yield from format_values([mount_spec], mount_from_api)


def _tmpfs(target: str, options: str) -> tuple[str, list[str]]:
    """Convert `--tmpfs TARGET:OPTIONS` into a mount. Also return the options that a mount does not support."""
    retained = {}
    dropped = []
    for option in options.split(","):
        name, _equals, value = option.partition("=")
        try:
            if name == "size":
                retained["tmpfs-size"] = str(parse_size(value.upper()))
            elif name == "mode":
                retained["tmpfs-mode"] = f"{int(value, 8):o}"
            elif name != "ro" and name not in _TMPFS_DEFAULTS:
                dropped.append(f"--tmpfs {target}:{option}")
        except ValueError, InvalidInput:  # a size in percent
            dropped.append(f"--tmpfs {target}:{option}")
    mount_options = [f"{name}={retained[name]}" for name in ("tmpfs-size", "tmpfs-mode") if name in retained]
    mount = format_mount(
        kind="tmpfs", source="", target=target, read_only="ro" in options.split(","), options=mount_options
    )
    return mount, dropped


def _unsupported_options(raw: InspectData) -> Iterator[str]:
    """Yield every option that is set but not converted, including those of future Docker versions."""
    host_config = raw["HostConfig"]
    for key, value in host_config.items():
        if value and key not in _HANDLED and value not in _DEFAULTS.get(key, ()):
            yield _OPTION_NAMES.get(key, key)
    yield from (option for key, option in _CONFIG_OPTION_NAMES.items() if raw["Config"].get(key))
    if host_config.get("MemorySwap") not in (None, 0, 2 * (host_config.get("Memory") or 0)):
        yield "--memory-swap"
    if (raw["Config"].get("StopTimeout") or 0) < 0:
        yield "--stop-timeout -1"
    network = host_config.get("NetworkMode") or ""
    if network == "none" or network.startswith("container:"):
        yield f"--network {network.partition(':')[0]}"
    for entry in raw["Mounts"]:
        selinux_labels = {"z", "Z"} & {*(entry.get("Mode") or "").split(",")}
        if entry["Type"] == "bind" and selinux_labels:
            yield f"--volume {entry['Destination']}:{selinux_labels.pop()}"
