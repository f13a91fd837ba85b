"""Build `ceph`, `rbd` and `rados` commands, using the programs that the profile names."""

import re
import shlex
from functools import cache

from nasclustergui.core.command import DEFAULT_TIMEOUT, Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.resources import Script, load_compact_script, resource_text

STEP_TIMEOUT = 120.0
JSON_FORMAT = ("--format", "json")
# The options of ceph, sudo and kubectl whose value is often the word "ceph"
_OPTIONS_WITH_VALUE = frozenset({"--cluster", "--id", "--name", "--namespace", "--user", "-c", "-n", "-u"})
_WITHOUT_SECRETS = ("sh", "-c", '"$@" | grep -E "^[a-z]+[.]|^[[:space:]]+caps: "', "sh")
_KEY_LISTING_TIMEOUT = 20.0  # Seconds
_SHARED_IMPORT = re.compile(r"^from (rados_client|s3_client) import (?:\([^)]*\)|.*)$", re.MULTILINE)


@cache
def script_text(script: str) -> Script:
    """Return a Python script with the shared modules in place of their imports, since nodes have no copy of them."""
    source = resource_text("ceph", script)
    return Script(_SHARED_IMPORT.sub(lambda match: resource_text("ceph", f"{match[1]}.py"), source), source.name)


def ceph(profile: CephProfile, *arguments: str, timeout: float | None = DEFAULT_TIMEOUT) -> Command:
    return Command((*_ceph_program(profile), *arguments), timeout=timeout)


def rbd(profile: CephProfile, *arguments: str, timeout: float | None = DEFAULT_TIMEOUT) -> Command:
    """Build an `rbd` command. Unless the profile names the program, it is derived from the one for `ceph`."""
    program = shlex.split(profile.rbd_command) or _replace_program(_ceph_program(profile), "ceph", "rbd")
    if not program:
        text = _("The rbd command cannot be derived from “{command}”. Enter it in the cluster settings.")
        raise InvalidInput(text.format(command=profile.command))
    return Command((*program, *arguments), timeout=timeout)


def rados(profile: CephProfile, *arguments: str) -> Command | None:
    """Build a `rados` command, or return None if the profile's commands do not tell how to run it."""
    from_rbd = _replace_program(shlex.split(profile.rbd_command), "rbd", "rados")
    program = from_rbd or _replace_program(_ceph_program(profile), "ceph", "rados")
    return Command((*program, *arguments)) if program else None


def radosgw_admin(profile: CephProfile, *arguments: str, timeout: float | None = DEFAULT_TIMEOUT) -> Command:
    """Build a `radosgw-admin` command, derived from the profile's command for `ceph`."""
    program = _replace_program(_ceph_program(profile), "ceph", "radosgw-admin")
    if not program:
        text = _("The radosgw-admin command cannot be derived from “{command}”.")
        raise InvalidInput(
            text.format(command=profile.command), hint=_("Check the ceph command in the cluster settings.")
        )
    return Command((*program, *arguments), timeout=timeout)


def _replace_program(program: list[str], old: str, new: str) -> list[str]:
    """Replace the last word that names the program `old`; an earlier one can be a container. Return [] if none does.

    There is no fallback to the plain program, which could reach another cluster than the wrapper does.
    """
    first = program.index("--") + 1 if "--" in program else 0
    for position in reversed(range(first, len(program))):
        word = program[position]
        is_option = word.startswith("-") or (position > 0 and program[position - 1] in _OPTIONS_WITH_VALUE)
        if not is_option and (word == old or word.endswith((f"/{old}", f".{old}"))):
            return [*program[:position], word.removesuffix(old) + new, *program[position + 1 :]]
    return []


def key_capabilities(profile: CephProfile) -> Command:
    """Build the command that lists the names and capabilities of all keys. The secrets stay on the node."""
    argv = (*_WITHOUT_SECRETS, *_ceph_program(profile), "auth", "ls")
    return Command(argv, timeout=_KEY_LISTING_TIMEOUT, include_in_recording=False, read_only=True)


def interactive_ceph(profile: CephProfile) -> Command:
    """Build the command for a `ceph` that reads one query per line and answers each in JSON."""
    return _launch(profile, "launch.py", *JSON_FORMAT)


def python_script(profile: CephProfile, script: str, *arguments: str) -> Command:
    """Build the command for a script that uses Ceph's Python modules. A wrapper prints Ceph's version instead."""
    return _launch(profile, script, "--version", *arguments)


def _launch(profile: CephProfile, script: str, *arguments: str) -> Command:
    """Build the command that runs a script with the interpreter and the options of Ceph's own `ceph` script."""
    unbuffered = "PYTHONUNBUFFERED=1"
    program = _ceph_program(profile)
    start = 0  # Where the command that runs Ceph's own program begins
    if {"shell", "--"} <= set(program) and any(word.endswith("cephadm") for word in program):
        program.insert(program.index("shell") + 1, f"--env={unbuffered}")
        start = program.index("--") + 1
    program[start:start] = (
        "sh",
        "-c",
        load_compact_script("ceph", "launch.sh"),
        "sh",
        script_text(script),
    )
    return Command(("env", unbuffered, *program, *arguments), timeout=None, include_in_recording=False)


def _ceph_program(profile: CephProfile) -> list[str]:
    return shlex.split(profile.command) or ["ceph"]
