"""Read Compose files into a stack as `docker stack deploy` interprets them, and report what it ignores.

A `YamlPath` is a sequence of YAML keys, such as ("services", "web", "image").
The long form is the file with all of Compose's short syntax expanded.
"""

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.masking import is_secret_name, mask_argument
from nasclustergui.core.text_encoding import InvalidEncoding, decode_text
from nasclustergui.core.units import format_count, format_size
from nasclustergui.core.yaml_lines import LineMessage, YamlPath, yaml_error
from nasclustergui.subsystems.docker.commands import masked_value
from nasclustergui.subsystems.docker.compose import env_files, versions
from nasclustergui.subsystems.docker.compose.limits import MAX_COMPOSE_FILES, MAX_FILE_BYTES, NO_LINE, ExpansionBudget
from nasclustergui.subsystems.docker.compose.merge import merge_files
from nasclustergui.subsystems.docker.compose.schema import ComposeText, FreeFormMapping, normalize
from nasclustergui.subsystems.docker.compose.source import StackSource
from nasclustergui.subsystems.docker.compose.variables import ComposeVariables
from nasclustergui.subsystems.docker.flags import (
    PublishedPort,
    extract_settings,
    format_file_reference,
    format_mount,
    format_network,
    format_values,
    option_lines,
)
from nasclustergui.subsystems.docker.model import STACK_LABEL, ServiceSpec

MAX_ENTRIES = 200  # for services, and likewise for networks, volumes, secrets and configs
IMAGE_LABEL = "com.docker.stack.image"  # the label that holds the image name as written in the file
_NODE_LOCAL_NETWORKS = ("host", "bridge", "none", "default")  # these networks take no aliases
OBJECT_SECTIONS = ("networks", "volumes", "secrets", "configs")
FileReader = Callable[[str], bytes]
_IMAGE_PATTERN = re.compile(r"(.*[/:])?\w[\w.-]*(@sha256:[0-9a-f]{64})?", re.ASCII)


@dataclass(frozen=True)
class ComposeStack:
    """A stack as defined by its Compose files.

    Attributes:
        services: The specs, as Docker will report them after the deployment.
        warnings: Warnings about things that Docker handles differently from what the file suggests.
        deploy_errors: Errors for which Docker would reject the deployment.
        unset_variables: The variables without a value.
        merged_config: The merged file in long form. File-based secrets and configs include their "data".
        source: The file paths and non-secret variables, which can be saved for a later redeployment.
    """

    name: str
    services: tuple[ServiceSpec, ...]
    warnings: tuple[LineMessage, ...]
    deploy_errors: tuple[LineMessage, ...]
    unset_variables: tuple[str, ...]
    merged_config: Mapping[str, Any] = field(repr=False)
    source: StackSource = field(default_factory=StackSource)


def read_compose(
    raw: bytes,
    stack: str,
    variables: Mapping[str, str],
    read_file: FileReader,
    source: str = "",
    *,
    overrides: Sequence[tuple[str, bytes]] = (),
    docker_version: str = "",
) -> ComposeStack:
    """Read a Compose file and merge its override files into it.

    Args:
        read_file: Reads a file relative to the Compose file. Raises FileNotFoundError, another OSError or InvalidInput.
        source: The absolute path of the file; "" for text without a file.
        overrides: The path and content of each override file.
        docker_version: The version on the Swarm managers; "" means the oldest supported one.

    Raises:
        InvalidInput: With the line of the first error. Its `details` list all errors.
    """
    if len(overrides) >= MAX_COMPOSE_FILES:
        raise yaml_error(
            LineMessage(NO_LINE, _("A stack can have at most {n} Compose files.").format(n=MAX_COMPOSE_FILES))
        )
    budget = ExpansionBudget()
    all_variables = ComposeVariables(variables, _read_dotenv(read_file, variables, budget))
    folder = posixpath.dirname(source) if source.startswith("/") else f"/srv/{stack}"
    context = _StackContext(
        stack=stack,
        folder=folder,
        read_file=read_file,
        variables=all_variables,
        budget=budget,
        docker_version=docker_version,
    )

    compose_files = [_ComposeFile(raw, context)]
    for path, content in overrides:
        with _errors_prefixed_with(path):
            compose_files.append(_ComposeFile(content, context, override_path=path))
    _raise_errors(compose_files)
    merged = _MergedFiles(compose_files, context)
    _raise_errors(compose_files)

    services = tuple(service_spec(merged.file, key, stack) for key in merged.file["services"])
    remarks = [
        LineMessage(NO_LINE, _("Variable {name} has no value.").format(name=name)) for name in all_variables.unset_names
    ]
    remarks += [
        compose_file.with_file_name(remark)
        for compose_file in compose_files
        for remark in sorted(set(compose_file.warnings))
    ]
    paths = (source, *(path for path, _content in overrides))
    return ComposeStack(
        name=stack,
        services=services,
        warnings=tuple(remarks),
        deploy_errors=tuple(
            compose_file.with_file_name(fault) for compose_file in compose_files for fault in compose_file.deploy_errors
        ),
        unset_variables=tuple(all_variables.unset_names),
        merged_config=merged.file,
        source=_source_without_secrets(paths, all_variables.used_external_values, services),
    )


def _read_dotenv(
    read_file: FileReader, external: Mapping[str, str], budget: ExpansionBudget
) -> dict[str, env_files.Assignment]:
    try:
        return env_files.parse_dotenv(decode_text(_read_referenced_file(read_file, ".env", budget)), external, budget)
    except FileNotFoundError:
        return {}
    except InvalidEncoding as error:
        raise yaml_error(LineMessage(NO_LINE, f".env: {LineMessage(error.line, error.reason)}")) from None
    except _UnreadableFileError as error:
        raise yaml_error(LineMessage(NO_LINE, str(error))) from None
    except env_files.EnvFileError as error:
        raise yaml_error(LineMessage(NO_LINE, f".env: {LineMessage(error.line, str(error))}")) from None


class _UnreadableFileError(Exception):
    """A file exists, but cannot be read completely."""


def _read_referenced_file(read_file: FileReader, name: str, budget: ExpansionBudget) -> bytes:
    """Read a referenced file.

    Raise FileNotFoundError, _UnreadableFileError, or InvalidInput if the budget is exceeded.
    """
    try:
        content = read_file(name)
    except FileNotFoundError:
        raise
    except InvalidInput as error:
        raise _UnreadableFileError(str(error)) from error
    except OSError as error:
        raise _UnreadableFileError(_("The file “{name}” cannot be read.").format(name=name)) from error
    if len(content) > MAX_FILE_BYTES:
        raise _UnreadableFileError(
            _("{file} is larger than {size}.").format(file=name, size=format_size(MAX_FILE_BYTES))
        )
    budget.spend(len(content))
    return content


@contextmanager
def _errors_prefixed_with(path: str) -> Iterator[None]:
    try:
        yield
    except InvalidInput as error:
        raise yaml_error(LineMessage(NO_LINE, f"{posixpath.basename(path)}: {error}")) from None


def _raise_errors(compose_files: Sequence[_ComposeFile]) -> None:
    if errors := [
        compose_file.with_file_name(remark) for compose_file in compose_files for remark in compose_file.errors
    ]:
        raise yaml_error(*errors)


def _source_without_secrets(
    paths: tuple[str, ...], used: Mapping[str, str], services: Sequence[ServiceSpec]
) -> StackSource:
    """Return the stack's source without secret variables.

    A variable is secret because of its name, its value, or where it is used.
    """
    settings = {setting for spec in services for setting in spec.settings}
    masked_pairs = [(value, masked) for flag, value in settings if (masked := masked_value(value, flag)) != value]
    plain = "\n".join(value for value, _masked in masked_pairs)
    masked = "\n".join(masked for _value, masked in masked_pairs)

    retained = {}
    for name, value in used.items():
        entry = f"{name}={value}"
        fits_one_line = value.isprintable() and value == value.strip()
        is_masked_somewhere = bool(value) and plain.count(value) > masked.count(value)
        # quoting changes its spelling in a command, so it cannot be searched for
        needs_quoting = "'" in value or '"' in value
        is_secret = is_secret_name(name) or mask_argument(entry) != entry or is_masked_somewhere
        if fits_one_line and not is_secret and not (needs_quoting and masked_pairs):
            retained[name] = value
    return StackSource(paths, retained, tuple(name for name in used if name not in retained))


@dataclass(frozen=True)
class _StackContext:
    """The context that all files of a stack share. `folder` is the base of relative bind mounts on the nodes."""

    stack: str
    folder: str
    read_file: FileReader
    variables: ComposeVariables
    budget: ExpansionBudget
    docker_version: str


class _ComposeFile(ComposeText):
    """One Compose file. `file` holds its content in long form, with env_files read and bind mounts made absolute."""

    def __init__(self, raw: bytes, context: _StackContext, override_path: str = "") -> None:
        super().__init__(raw, context.variables, context.budget)
        self._context = context
        self._override_name = posixpath.basename(override_path)
        self.file: dict[str, Any] = next(normalize(self, self.data), {})
        _check_counts(self.file)
        if self.errors:
            return
        for name, service in self.file.get("services", {}).items():
            path = ("services", name)
            self._resolve_environment(service, (*path, "env_file"))
            self._resolve_bind_mounts(service, path)
            self._check_port_addresses(name)
            self._drop_unsupported(service, path)

    def with_file_name(self, remark: LineMessage) -> LineMessage:
        """Prefix a message with the name of the override file. A bare line number refers to the main file."""
        return LineMessage(NO_LINE, f"{self._override_name}: {remark}") if self._override_name else remark

    def depth_of(self, path: YamlPath) -> int:
        """Return how many leading keys of the path exist in this file."""
        value = self.data
        for depth, key in enumerate(path):
            if not isinstance(value, dict) or key not in value:
                return depth
            value = value[key]
        return len(path)

    def read_referenced_file(self, name: str, path: YamlPath, problems: list[LineMessage]) -> bytes:
        try:
            return _read_referenced_file(self._context.read_file, name, self.expansion_budget)
        except FileNotFoundError:
            self.add_finding(problems, path, _("The file “{name}” cannot be read."), name=name)
        except _UnreadableFileError as error:
            problems.append(self.message_at(path, str(error)))
        return b""

    def _resolve_environment(self, service: dict[str, Any], path: YamlPath) -> None:
        environment = FreeFormMapping()
        for file in service.pop("env_file", ()):
            environment |= self._read_env_file(file, path)
        environment |= service.get("environment", {})
        for name, value in environment.items():
            if not value and (external_value := self.variables.get_and_mark_used(name)) is not None:
                self.expansion_budget.spend(len(external_value))
                environment[name] = external_value
        service["environment"] = environment

    def _read_env_file(self, file: str, path: YamlPath) -> dict[str, str | None]:
        try:
            text = decode_text(self.read_referenced_file(file, path, self.errors))
            literal = env_files.parse_env_file(text)
        except InvalidEncoding as error:
            self.errors.append(self.message_at(path, f"{file}: {LineMessage(error.line, error.reason)}"))
            return {}
        except env_files.WhitespaceInNameError as error:
            self.add_finding(
                self.errors, path, _("The name “{name}” in {file} contains whitespace."), name=error.name, file=file
            )
            return {}
        except env_files.EnvFileError as error:
            self.errors.append(self.message_at(path, f"{file}: {LineMessage(error.line, str(error))}"))
            return {}
        quoted = {name for name, value in literal.items() if value and value[0] in "'\""}
        for name in quoted:
            remark = _("The quotes around the value of {name} in {file} are part of the value.")
            self.add_finding(self.warnings, path, remark, name=name, file=file)
        for name in env_files.variables_parsed_differently(text, literal, self.variables.values, self.expansion_budget):
            if name not in quoted:
                remark = _(
                    "The value of {name} in {file} is taken literally, including variables, comments and whitespace."
                )
                self.add_finding(self.warnings, path, remark, name=name, file=file)
        return {name: value for name, value in literal.items() if value is not None or name in self.variables.values}

    def _resolve_bind_mounts(self, service: dict[str, Any], path: YamlPath) -> None:
        for index, mount_entry in enumerate(service.get("volumes", ())):
            source = mount_entry.setdefault("source", "")
            if mount_entry["type"] != "bind" or source.startswith("/"):
                continue
            location = (*path, "volumes", index)
            if not source:
                self.add_finding(self.errors, location, _("“{name}” is missing."), name="source")
                continue
            absolute = f"/root{source[1:]}" if source.startswith("~") else f"{self._context.folder}/{source}"
            mount_entry["source"] = posixpath.normpath(absolute).replace("//", "/")
            text = _("“{path}” refers to {absolute_path} on each node that runs the service, not on this workstation.")
            self.add_finding(self.warnings, location, text, path=source, absolute_path=mount_entry["source"])

    def _check_port_addresses(self, service: str) -> None:
        for index, port in enumerate(self.data["services"][service].get("ports", ())):
            if (address := re.match(r"(\[[^\]]*\]|[\d.]+):.*:", str(port))) and address[1] != "0.0.0.0":
                text = _("Docker publishes the port on all addresses of all nodes, not only on {address}.")
                self.add_finding(self.warnings, ("services", service, "ports", index), text, address=address[1])

    def _drop_unsupported(self, service: dict[str, Any], path: YamlPath) -> None:
        """Remove the settings that the swarm's Docker version does not support."""
        major = versions.major_version(self._context.docker_version)
        for feature in versions.FEATURES:
            if major >= feature.min_cli_version:
                continue
            for location, mapping in versions.occurrences(service, feature):
                del mapping[feature.path[-1]]
                remark = [
                    _("Docker ignores “{name}”.").format(name=feature.path[-1]),
                    self._version_hint(feature.min_cli_version),
                ]
                if feature is versions.SUBPATH:
                    remark.append(_("The container gets the whole volume."))
                self.warnings.append(self.message_at((*path, *location), join_sentences(*remark)))
        mode = service.get("deploy", {}).get("mode", "")
        if mode.endswith("-job") and major < versions.JOBS_MIN_VERSION:
            unknown = _("Docker stacks do not support “{name}”.").format(name=mode)
            self.errors.append(
                self.message_at(
                    (*path, "deploy", "mode"), join_sentences(unknown, self._version_hint(versions.JOBS_MIN_VERSION))
                )
            )

    def _version_hint(self, major: int) -> str:
        text = _("This option requires Docker {needed} or newer on all managers (found: {found}).")
        return text.format(needed=major, found=self._context.docker_version or _("unknown"))


def _check_counts(file: Mapping[str, Any]) -> None:
    if len(file.get("services", ())) > MAX_ENTRIES:
        raise yaml_error(
            LineMessage(
                NO_LINE,
                _("The application supports at most {n} services per stack.").format(n=format_count(MAX_ENTRIES)),
            )
        )
    for section in OBJECT_SECTIONS:
        if len(file.get(section, ())) > MAX_ENTRIES:
            text = _("A stack can have at most {n} entries under “{section}”.")
            raise yaml_error(LineMessage(NO_LINE, text.format(n=format_count(MAX_ENTRIES), section=section)))


class _MergedFiles:
    """Merges all files into `file` and resolves the names of the defined objects.

    Findings are added to the file that they concern.
    """

    def __init__(self, compose_files: Sequence[_ComposeFile], context: _StackContext) -> None:
        self._files = compose_files
        self._stack = context.stack
        self.file = compose_files[0].file
        for compose_file in compose_files[1:]:
            self._merge(compose_file)
        _check_counts(self.file)
        for section in ("services", *OBJECT_SECTIONS):
            self.file.setdefault(section, {})
        self.file["networks"].setdefault("default", {})
        for section in OBJECT_SECTIONS:
            for key, entry in self.file[section].items():
                self._complete_definition(entry, section, key)
        for name, service in self.file["services"].items():
            self._check_settings(service, ("services", name))
            self._check_references(service, ("services", name))

    def _merge(self, override: _ComposeFile) -> None:
        def on_ignored(path: YamlPath) -> None:
            text = _("“{name}” keeps its earlier value: in a stack, an empty value, 0 or “false” does not override it.")
            override.add_finding(override.warnings, path, text, name=path[-1])

        self.file = merge_files(self.file, override.file, on_ignored)

    def _origin(self, path: YamlPath) -> _ComposeFile:
        """Return the last file that has the path, or the longest part of it."""
        return max(reversed(self._files), key=lambda compose_file: compose_file.depth_of(path))

    def _add_deploy_error(self, path: YamlPath, text: str, **details: object) -> None:
        origin = self._origin(path)
        origin.add_finding(origin.deploy_errors, path, text, **details)

    def _complete_definition(self, entry: dict[str, Any], section: str, key: str) -> None:
        external = entry.get("external", False)
        name = external if isinstance(external, str) else entry.get("name")
        entry |= {"external": bool(external), "name": name or (key if external else f"{self._stack}_{key}")}
        if section == "networks" and entry.get("driver") == "bridge" and not external:
            text = _("Services cannot use a network with the “bridge” driver. Omit the driver.")
            self._add_deploy_error((section, key, "driver"), text)
        if section in ("secrets", "configs") and not external and "driver" not in entry:
            origin = self._origin((section, key))
            data = origin.read_referenced_file(entry.get("file", ""), (section, key, "file"), origin.deploy_errors)
            entry |= {"external": True, "data": data}  # it is created before the services

    def _check_settings(self, service: dict[str, Any], path: YamlPath) -> None:
        deploy = service.setdefault("deploy", {})
        image = service.get("image", "")
        restart = service.pop("restart", "")
        if restart.startswith("on-failure"):
            attempts = int(restart.partition(":")[2][:9] or 0)
            deploy.setdefault("restart_policy", {"condition": "on-failure", "max_attempts": attempts})
        policy = deploy.get("restart_policy", {})
        mode = deploy.get("mode", "")
        if len(image) > 1024 or not _IMAGE_PATTERN.fullmatch(image):
            self._add_deploy_error((*path, "image"), _("“{image}” is not a valid image name."), image=image[:200])
        if mode.startswith("global") and "replicas" in deploy:
            self._add_deploy_error((*path, "deploy", "replicas"), _("A global service cannot have a replica count."))
        for key in ("update_config", "rollback_config"):
            if mode.endswith("-job") and key in deploy:
                self._add_deploy_error(
                    (*path, "deploy", key), _("A service in job mode cannot have “{name}”."), name=key
                )
        if restart == "no" and not policy:
            text = _(
                "Docker restarts the service's tasks despite “restart: no”. "
                "Use “deploy.restart_policy.condition: none” to prevent that."
            )
            origin = self._origin((*path, "restart"))
            origin.add_finding(origin.warnings, (*path, "restart"), text)
        if policy.get("condition") in ("always", "unless-stopped"):
            policy["condition"] = "any"  # Docker rejects the policy names of `docker run` here
        if service.get("healthcheck", {}).get("disable"):
            service["healthcheck"] = {"test": ["NONE"]}
        if service.get("healthcheck", {}).get("test") == ["CMD-SHELL"]:
            del service["healthcheck"]["test"]
            self._add_deploy_error((*path, "healthcheck", "test"), _("The health check has no command."))

    def _check_references(self, service: dict[str, Any], path: YamlPath) -> None:
        """Check that everything a service uses is defined in the file."""
        used = [(section, item["source"]) for section in ("secrets", "configs") for item in service.get(section, ())]
        used += [("networks", key) for key in service.get("networks", ())]
        mounts = service.get("volumes", ())
        used += [("volumes", mount["source"]) for mount in mounts if mount["type"] == "volume" and mount["source"]]
        for section, key in used:
            if key not in self.file[section]:
                self.file[section][key] = {"external": False, "name": f"{self._stack}_{key}"}
                self._add_deploy_error(
                    (*path, section), _("“{name}” is not defined under “{section}”."), name=key, section=section
                )


# ---- Converting a service to a spec


def service_spec(file: Mapping[str, Any], key: str, stack: str) -> ServiceSpec:
    """Return the spec of the service `key`. `file` must be in long form, with a name for every defined object."""
    service = file["services"][key]
    settings = extract_settings(service, "compose")
    stack_label = {STACK_LABEL: stack}
    labels = service["deploy"].get("labels", {})
    attached = service.get("networks") or {"default": {}}
    limits = service.get("ulimits", {})
    networks = [_network_attachment(file["networks"][name]["name"], details, key) for name, details in attached.items()]
    settings |= {
        "name": [f"{stack}_{key}"],
        "env": [name if value is None else f"{name}={value}" for name, value in service["environment"].items()],
        "label": format_values(labels | stack_label | {IMAGE_LABEL: service.get("image", "")}),
        "container-label": format_values(service.get("labels", {}) | stack_label),
        "host": [host for host in settings["host"] if ":" in host],
        "publish": [str(PublishedPort(**port)) for port in service.get("ports", ())],
        "network": networks,
        "mount": [_mount_setting(item, file["volumes"], stack_label) for item in service.get("volumes", ())],
        "ulimit": [f"{name}={limit['soft']}:{limit['hard']}" for name, limit in limits.items()],
        "cap-drop": [item for item in settings["cap-drop"] if item not in settings["cap-add"]],
    }
    for kind in ("secret", "config"):
        defined = file[f"{kind}s"]
        used = service.get(f"{kind}s", ())
        settings[kind] = [
            format_file_reference(
                **{"target": reference["source"]} | reference | {"source": defined[reference["source"]]["name"]}
            )
            for reference in used
        ]
    return ServiceSpec.from_settings(settings, digest=service.get("image", "").partition("@")[2])


def _network_attachment(name: str, details: Mapping[str, Any], service: str) -> str:
    aliases = list(details.get("aliases", ()))
    if name not in _NODE_LOCAL_NETWORKS:
        aliases.append(service)
    return format_network(name, aliases, details.get("driver_opts"))


def _mount_setting(mount_entry: Mapping[str, Any], volumes: Mapping[str, Any], stack_label: Mapping[str, str]) -> str:
    details = {kind: mount_entry.get(kind, {}) for kind in ("bind", "volume", "tmpfs")}
    source = mount_entry["source"]
    options = {"bind-propagation": details["bind"].get("propagation")}
    if mount_entry["type"] == "volume" and source:  # Docker drops the options of an anonymous volume
        options["volume-nocopy"] = details["volume"].get("nocopy")
        options["volume-subpath"] = details["volume"].get("subpath")
        volume = volumes[source]
        source = volume["name"]
        if not volume["external"]:
            options |= {"volume-driver": volume.get("driver"), "volume-label": volume.get("labels", {}) | stack_label}
            options["volume-opt"] = volume.get("driver_opts")
    options["tmpfs-size"] = details["tmpfs"].get("size") or None
    return format_mount(
        kind=mount_entry["type"],
        source=source,
        target=mount_entry["target"],
        read_only=mount_entry.get("read_only", False),
        options=option_lines(options),
    )
