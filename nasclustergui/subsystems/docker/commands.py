"""Build `docker` command lines for the nodes, and mask the secrets in them."""

import re
import shlex
from collections.abc import Sequence

from nasclustergui.core.command import DEFAULT_TIMEOUT, Command, Secret
from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_argument, mask_arguments, mask_secrets
from nasclustergui.machines.service_catalog import SWARM_PORT

# exports the variables read from stdin; uses cat because /dev/stdin may be a socket
_WITH_ENV_FROM_STDIN = 'set -a; eval "$(cat)"; exec "$@"'
_WITH_SOCKET_ACCESS = 'test -w /var/run/docker.sock && exec "$@"; exec sudo "$@"'
_BEST_SHELL = "command -v bash >/dev/null && exec bash; exec sh"
_COMMAND_LINES = ("args", "entrypoint", "health-cmd")  # settings whose value is a command line


def docker(*words: str, timeout: float = DEFAULT_TIMEOUT, stdin: bytes = b"", secret: Secret | None = None) -> Command:
    """Build a `docker` command.

    Secret environment values are passed in docker's own environment, never on the command line.
    """
    argv = ["docker", *words]
    assignments = []
    for index, word in enumerate(argv):
        name, _equals, value = word.partition("=")
        if (
            isinstance(word, Secret)
            and argv[index - 1] in ("--env", "--env-add")
            and re.fullmatch(r"[A-Za-z_]\w*", name)
        ):
            argv[index] = name
            assignments.append(Secret(value).quoted(f"{name}="))
    if assignments:
        argv = ["sh", "-c", _WITH_ENV_FROM_STDIN, "sh", *argv]
        secret = Secret("\n".join(assignments))
    return Command(tuple(argv), timeout=timeout, stdin=stdin, stdin_secret=secret, include_in_recording=not stdin)


def join_swarm_command(address: str, role: str, *, paused: bool = False) -> Command:
    """Build the join command with a placeholder token.

    The real join token for the role is fetched and substituted only when the step runs.
    """
    address = f"[{address}]" if ":" in address else address
    options = ["--availability=pause"] if paused else []
    return docker(
        "swarm", "join", "--token", Secret(f"token of a {role}"), *options, f"{address}:{SWARM_PORT}", timeout=60
    )


def container_shell_argv(container_id: str, *, terminal: bool = True) -> tuple[str, ...]:
    """Return the command line that opens a shell in a container, using sudo if the user may not access Docker."""
    mode = "-it" if terminal else "-i"
    return ("sh", "-c", _WITH_SOCKET_ACCESS, "sh", "docker", "exec", mode, container_id, "sh", "-c", _BEST_SHELL)


def masked_value(entry: str, flag: str = "") -> str:
    """Return a setting's value with secrets masked.

    In "NAME=value", the name decides whether the value is secret. In a command line, the preceding argument does.
    """
    if flag in _COMMAND_LINES:
        return mask_secrets(_masked_command_line(entry))
    name, _equals, value = entry.partition("=")
    if value and " " not in name and is_secret_name(name):
        return f"{name}={SECRET_MASK}"
    return mask_secrets(mask_argument(entry))


def _masked_arguments(words: Sequence[str]) -> tuple[str, ...]:
    """Mask the arguments. Prefixing "docker" marks any script among them as user input, so that it is masked too."""
    return mask_arguments(("docker", *words))[1:]


def wrap_secret_arguments(words: Sequence[str]) -> list[str]:
    """Return a container's arguments, wrapping each one that contains a secret in `Secret`."""
    pairs = zip(words, _masked_arguments(words), strict=True)
    return [word if word == masked else Secret(word) for word, masked in pairs]


def _masked_command_line(line: str) -> str:
    try:
        words = tuple(shlex.split(line))
    except ValueError:  # a health check can be arbitrary shell text
        return line
    masked = _masked_arguments(words)
    if masked == words:
        return line
    return " ".join(word if word == SECRET_MASK else shlex.quote(word) for word in masked)


def wrap_if_secret(word: str, flag: str = "") -> str:
    """Wrap the word in `Secret` if it contains a secret, so that it prints as ***."""
    return word if masked_value(word, flag) == word else Secret(word)
