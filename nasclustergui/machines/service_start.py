"""Check a service's own start: its conditions, programs, libraries, user, files and configuration."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import PurePosixPath

from nasclustergui.core.dependencies import DependencyFault
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.machines.unit_files import ServiceStartConfig, read_service_start_config
from nasclustergui.remote.node import Node

# The option with which a program only tests its configuration. Subsystems run the tests of their own programs.
_CONFIG_TEST_OPTIONS = {"sshd": "-t", "corosync": "-t"}
# With these settings, a service finds other files than a login does.
_PRIVATE_PATH_SETTINGS = ("RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths", "ExecSearchPath")
# systemd gives these directories to the service's user.
_OWNED_DIRECTORIES = {"StateDirectory": "/var/lib", "CacheDirectory": "/var/cache", "LogsDirectory": "/var/log"}
# A path on a command line. Other arguments may be secrets, and are not sent back to the node.
_PATH_ARGUMENT = re.compile(r"(?:-[\w.-]+=)?(/(?:etc|opt|srv|var|usr|mnt|data|home|root)/[\w./@-]+)")


@dataclass(frozen=True)
class ServiceStartCheck:
    """A service's own faults, the mounts that hold its files, and the addresses that it is told to listen on."""

    faults: Sequence[DependencyFault] = ()
    mount_units: Sequence[str] = ()
    addresses: Sequence[str] = ()


def check_service_start(
    node: Node, unit: str, mounted_paths: Sequence[str], job: Job, *, must_run: bool
) -> ServiceStartCheck:
    """Check the service. Unless it `must_run` or is running, its conditions may skip it. Raises NasError."""
    config = read_service_start_config(node, unit, job)
    paths = filter(_can_be_checked, (*mounted_paths, *config.settings.get("EnvironmentFile", ())))
    requirements = [*start_requirements(config), *access_requirements(config)]
    requirements += (f"path={path}" for path in paths if path.startswith("/"))
    search_paths = (config.environment.get(name, "") for name in ("LD_LIBRARY_PATH", "PATH"))
    script = load_compact_script("reboot", "analyze.sh", "next_start_unit.sh")
    tags = run_tagged_script(node, job, script, unit, *search_paths, *requirements, "--", *_config_test(config))
    if "skipped" in tags and not must_run:
        return ServiceStartCheck()
    tags["environment"] = [file for file in config.missing_files if _can_be_checked(file)]
    templates = {
        "refused": _("systemd reports: {value}"),
        "program": _("The program {value} is missing, empty or not executable."),
        "library": _("A library cannot be loaded for {value}"),
        "user": _("The user {value} does not exist."),
        "group": _("The group {value} does not exist."),
        "directory": _("The working directory {value} does not exist."),
        "environment": _("The environment file {value} does not exist."),
        "denied": _("The service's user has no access to {value}."),
        "rejected": _("Its configuration test fails: {value}"),
    }
    texts = (template.format(value=value) for tag, template in templates.items() for value in tags.get(tag, ()))
    return ServiceStartCheck(
        faults=[DependencyFault(text) for text in dict.fromkeys(texts)],
        mount_units=tags.get("mount", ()),
        addresses=[address for address in tags.get("listens", ()) if _names_address(config, address)],
    )


def _names_address(config: ServiceStartConfig, address: str) -> bool:
    """Tell a configured address from one that the service listens on merely because the node has it."""
    pattern = re.compile(rf"(?<![\w.]){re.escape(address)}(?![\w.])")
    return any(map(pattern.search, (*config.argv, *config.environment.values())))


def access_requirements(config: ServiceStartConfig) -> list[str]:
    """Return the paths that the service's user must be able to use if they exist, as KIND=VALUE."""
    capabilities = " ".join(config.words("AmbientCapabilities"))
    is_privileged = "CAP_DAC_" in capabilities or re.match(r"[-@:]*[+!]", config.setting("ExecStart"))
    sets_permissions = re.search("chown|chmod|chgrp|setfacl", " ".join(config.words("ExecStartPre")))
    if not config.argv or is_privileged or sets_permissions or any(map(config.setting, _PRIVATE_PATH_SETTINGS)):
        return []
    owned = tuple(f"{root}/{name}/" for key, root in _OWNED_DIRECTORIES.items() for name in config.words(key))
    required = [("execute", config.argv[0]), ("execute", config.setting("WorkingDirectory"))]
    required += (("read", match[1]) for match in map(_PATH_ARGUMENT.fullmatch, config.argv[1:]) if match)
    return [
        f"{kind}={path}"
        for kind, path in required
        if path.startswith("/") and _can_be_checked(path) and not f"{path}/".startswith(owned)
    ]


def start_requirements(config: ServiceStartConfig) -> list[str]:
    """Return what must exist before the service starts, as KIND=VALUE. What systemd itself creates is left out."""
    required: dict[str, list[str]] = {}
    if config.setting("DynamicUser").lower() not in ("yes", "true", "on", "1"):
        required["user"] = [config.setting("User")]
        required["group"] = [config.setting("Group"), *config.words("SupplementaryGroups")]
    if not any(map(config.setting, _PRIVATE_PATH_SETTINGS)):
        required["program"] = config.required_programs
        directory = config.setting("WorkingDirectory").rstrip("/")
        if directory.startswith("/") and directory.removeprefix("/var/lib/") not in config.words("StateDirectory"):
            required["directory"] = [directory]
    return [f"{kind}={value}" for kind, values in required.items() for value in values if _can_be_checked(value)]


def _can_be_checked(value: str) -> bool:
    """Rule out unexpanded specifiers and paths that each boot creates."""
    return bool(value) and "%" not in value and not value.startswith(("/run/", "/var/run/"))


def _config_test(config: ServiceStartConfig) -> list[str]:
    argv = config.argv
    option = _CONFIG_TEST_OPTIONS.get(PurePosixPath(argv[0]).name) if argv else None
    return [argv[0], option, *argv[1:]] if option else []
