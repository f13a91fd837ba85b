"""Read the settings that a joining node must share with a surviving one."""

import re
from collections.abc import Mapping, Sequence

from nasclustergui.core.job import Job
from nasclustergui.machines.config_copy import read_files
from nasclustergui.machines.unit_files import read_service_start_config
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.k3s.hosts.model import K3sHost
from nasclustergui.subsystems.k3s.hosts.read import merge_settings
from nasclustergui.subsystems.k3s.rebuild.model import CONFIG_FOLDER, K3sTemplate

_REGISTRIES_FILE = f"{CONFIG_FOLDER}/registries.yaml"
# Settings that identify a node or say how it joined, including short flags and the names of environment variables
_NODE_SETTING = re.compile(
    r"node-.*|with-node-id|(advertise|bind)-address|flannel-iface|cluster-(init|reset.*)|config(-file)?"
    r"|server|url|token(-file)?|[ist]"
)
# Certificates, policies and the like. Other paths are data, logs, sockets or the system's own files.
REFERENCED_FILE = re.compile(r"(?<![\w/])/etc/rancher/[\w./-]+|(?<![\w/])/[\w./-]+\.(?:crt|key|pem|ya?ml|json)\b")


def read_template(node: Node, host: K3sHost, job: Job, *, has_same_role: bool) -> K3sTemplate:
    """An agent takes only the registries and the proxy from a server, whose other settings it must not know."""
    start = read_service_start_config(node, f"{host.unit}.service", job)
    found = read_files(node, (host.config_file, f"{host.config_file}.d", _REGISTRIES_FILE), job)
    registries = found.pop(_REGISTRIES_FILE, None)
    configs = [
        file.text for path, file in found.items() if path == host.config_file or path.endswith((".yaml", ".yml"))
    ]
    settings = shared_settings(configs, start.argv) if has_same_role else {}
    environment = _shared_environment(start.environment, has_same_role=has_same_role)
    texts = [value for name, values in settings.items() if name != "write-kubeconfig" for value in values]
    texts += (value for name, value in environment.items() if "KUBECONFIG" not in name)
    if registries:
        texts += (registries.path, registries.text)
    files = read_files(node, sorted(set(REFERENCED_FILE.findall("\n".join(texts)))), job)
    return K3sTemplate(
        node.name, settings, environment, tuple(file.owned_by("root", "root") for file in files.values())
    )


def shared_settings(configs: Sequence[str], argv: Sequence[str]) -> dict[str, list[str]]:
    """Merge the files and the flags. A flag without a value is a switch."""
    following = (*argv[1:], "-")
    explicit = [
        f"{word}=true" if word.startswith("-") and "=" not in word and next_word.startswith("-") else word
        for word, next_word in zip(argv, following, strict=False)
    ]
    settings = merge_settings({}, configs, explicit)
    return {name: values for name, values in settings.items() if not _NODE_SETTING.fullmatch(name)}


def _shared_environment(environment: Mapping[str, str], *, has_same_role: bool) -> dict[str, str]:
    def is_shared(name: str) -> bool:
        if not has_same_role:
            return name.upper().endswith("_PROXY")
        return not _NODE_SETTING.fullmatch(name.removeprefix("K3S_").lower().replace("_", "-"))

    return {name: value for name, value in environment.items() if is_shared(name)}
