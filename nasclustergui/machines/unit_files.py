"""Determine from the unit files on disk how systemd will start a service at the next boot."""

import re
import shlex
from base64 import b64decode
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node

_ENVIRONMENT_FILES = load_script("reboot", "environment_files.sh")
_ASSIGNMENT_PATTERN = re.compile(
    r"""^[ \t]*(\w+)[ \t]*=[ \t]*("(?:[^"\\]|\\.)*"|'[^']*'|(?:[^\n\\]|\\.)*)""", re.M | re.S
)


@dataclass(frozen=True)
class ServiceStartConfig:
    """The configuration with which a service will next be started.

    Attributes:
        settings: The values of each key in [Service], in order.
        environment: Environment variables. May contain secrets.
        missing_files: Required environment files that don't exist, so that systemd refuses to start the service.
    """

    settings: Mapping[str, list[str]]
    environment: Mapping[str, str]
    missing_files: tuple[str, ...] = ()

    def setting(self, key: str) -> str:
        """Return the value of a single-valued key, or "" if it is not set."""
        return self.settings.get(key, [""])[-1]

    def words(self, key: str) -> list[str]:
        """Return the items of a key whose values are space-separated lists."""
        return [word for line in self.settings.get(key, ()) for word in _split_shell_words(line)]

    @property
    def required_programs(self) -> list[str]:
        """The programs that a start runs, except those whose failure systemd ignores."""
        keys = ("ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost")
        first_words = (_split_shell_words(line)[0] for key in keys for line in self.settings.get(key, ()))
        programs = dict.fromkeys(word.lstrip("@+!:") for word in first_words)
        return [program for program in programs if not program.startswith(("-", "|"))]

    @property
    def argv(self) -> list[str]:
        """The arguments of ExecStart, with variables expanded as systemd expands them."""
        words = []
        for word in _split_shell_words(self.setting("ExecStart").lstrip("-+!:")):
            if re.fullmatch(r"\$\w+", word):
                words += _split_shell_words(self.environment.get(word[1:], ""))
            else:
                words.append(re.sub(r"\$\{(\w+)\}", lambda match: self.environment.get(match[1], ""), word))
        return words


def read_service_start_config(node: Node, unit: str, job: Job) -> ServiceStartConfig:
    """Read the unit's files and environment files from the node. Raises NasError."""
    tags = run_tagged_script(node, job, resource_text("reboot", "unit_files.sh"), unit)
    settings = parse_unit(_decode_files(tags), unit=unit, host=tags["host"][0])
    environment = unit_environment(settings)
    tags = run_tagged_script(node, job, _ENVIRONMENT_FILES, *settings.get("EnvironmentFile", ()))
    for text in _decode_files(tags):
        environment |= parse_environment_file(text)
    return ServiceStartConfig(settings, environment, tuple(tags.get("missing", ())))


def parse_unit(texts: Iterable[str], *, unit: str, host: str) -> dict[str, list[str]]:
    """Merge the [Service] sections of a unit file and its drop-ins. An empty value resets its key."""
    name = unit.removesuffix(".service")
    prefix, _at, instance = name.partition("@")
    specifiers = {"n": unit, "N": name, "p": prefix, "i": instance, "I": instance, "H": host, "l": host.split(".")[0]}
    specifiers |= {"S": "/var/lib", "E": "/etc", "t": "/run", "%": "%"}
    settings: dict[str, list[str]] = {}
    for text in texts:
        section = ""
        uncommented = re.sub(r"^[ \t]*[#;].*\n?", "", text, flags=re.MULTILINE)
        for line in uncommented.replace("\\\n", " ").splitlines():
            key, equals, value = (part.strip() for part in line.partition("="))
            if not equals:
                section = key or section
            elif section == "[Service]" and value:
                expanded = re.sub(r"%(.)", lambda match: specifiers.get(match[1], match[0]), value)
                settings.setdefault(key, []).append(expanded)
            elif section == "[Service]":
                settings.pop(key, None)
    return settings


def unit_environment(settings: Mapping[str, list[str]]) -> dict[str, str]:
    """Return the variables of a unit's Environment lines."""
    assignments = (word.partition("=") for line in settings.get("Environment", ()) for word in _split_shell_words(line))
    return {name: value for name, _equals, value in assignments}


def parse_environment_file(text: str) -> dict[str, str]:
    """Return the variables of an EnvironmentFile. A value may be quoted, and may span lines."""
    variables = {}
    for name, raw_value in _ASSIGNMENT_PATTERN.findall(text):
        value = raw_value.replace("\\\n", "").strip()
        variables[name] = " ".join(_split_shell_words(value)) if value.startswith(('"', "'")) else value
    return variables


def _split_shell_words(text: str) -> list[str]:
    try:
        return shlex.split(text)
    except ValueError:  # unterminated quote
        return text.split()


def _decode_files(tags: Mapping[str, list[str]]) -> list[str]:
    return [b64decode(encoded).decode("utf-8", "replace") for encoded in tags.get("file", ())]
