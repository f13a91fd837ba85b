"""Build `ceph` and `rbd` commands, using the programs that the profile names."""

from __future__ import annotations

import shlex

from nasclustergui.core.command import DEFAULT_TIMEOUT, Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.resources import load_compact_script, resource_text

JSON_FORMAT = ("--format", "json")
# The options of ceph, sudo and kubectl whose value is often the word "ceph"
_OPTIONS_WITH_VALUE = frozenset({"--cluster", "--id", "--name", "--namespace", "--user", "-c", "-n", "-u"})


def ceph(profile: CephProfile, *arguments: str, timeout: float | None = DEFAULT_TIMEOUT) -> Command:
    return Command((*_ceph_program(profile), *arguments), timeout=timeout)


def rbd(profile: CephProfile, *arguments: str, timeout: float | None = DEFAULT_TIMEOUT) -> Command:
    """Build an `rbd` command. Unless the profile names the program, it is derived from the one for `ceph`."""
    program = shlex.split(profile.rbd_command) or _derive_rbd_program(profile)
    return Command((*program, *arguments), timeout=timeout)


def _derive_rbd_program(profile: CephProfile) -> list[str]:
    """Replace the last word that names `ceph`; an earlier one can be a container. Raises InvalidInput.

    There is no fallback to plain `rbd`, which could reach another cluster than the wrapper does.
    """
    program = _ceph_program(profile)
    first = program.index("--") + 1 if "--" in program else 0
    for position in reversed(range(first, len(program))):
        word = program[position]
        is_option = word.startswith("-") or (position > 0 and program[position - 1] in _OPTIONS_WITH_VALUE)
        if not is_option and (word == "ceph" or word.endswith(("/ceph", ".ceph"))):
            program[position] = word.removesuffix("ceph") + "rbd"
            return program
    text = _("The rbd command cannot be derived from “{command}”. Enter it in the cluster settings.")
    raise InvalidInput(text.format(command=profile.command))


def interactive_ceph(profile: CephProfile) -> Command:
    """Build the command for a `ceph` that reads one query per line and answers each in JSON."""
    return _launch(profile, "launch.py", *JSON_FORMAT)


def pool_probes(profile: CephProfile) -> Command:
    """Build the command for `probe_pools.py`. A wrapper that cannot run it prints its version and ends."""
    return _launch(profile, "probe_pools.py", "--version")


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
        resource_text("ceph", script),
    )
    return Command(("env", unbuffered, *program, *arguments), timeout=None, include_in_recording=False)


def _ceph_program(profile: CephProfile) -> list[str]:
    return shlex.split(profile.command) or ["ceph"]
