"""Requests to etcd, expressed as the equivalent `etcdctl` command lines for display, audit and export.

They run over gRPC from this workstation with the profile's endpoints and login, so nodes need neither etcdctl nor a
client certificate. Steps with such a command have no node.
"""

from collections.abc import Mapping

from nasclustergui.core.command import DEFAULT_TIMEOUT, Command, Secret


def etcdctl(*words: str | int, timeout: float | None = DEFAULT_TIMEOUT, secret: Secret | None = None) -> Command:
    """Build an `etcdctl` command for this workstation. `secret` is passed on standard input.

    Integers are member or lease IDs and are formatted in hexadecimal, as etcdctl does.
    """
    arguments = (format_id(word) if isinstance(word, int) else word for word in words)
    return Command(("etcdctl", *arguments), timeout=timeout, needs_root=False, stdin_secret=secret)


def format_id(member_or_lease: int) -> str:
    return f"{member_or_lease:x}"


def parse_id(text: str, bits: int) -> int:
    """Parse a hexadecimal ID such as "8e9e05c52164694d". Return 0 if it is invalid."""
    try:
        value = int(text, 16)
    except ValueError:
        return 0
    return value if 0 < value < 1 << bits else 0


def lookup_by_subcommand[T](table: Mapping[tuple[str, ...], T], command: Command) -> T | None:
    """Look up a command by its longest matching subcommand, skipping the program name and `env VARIABLE=…`."""
    start = command.argv.index("etcdctl") + 1 if command.argv[0] == "env" else 1
    words = command.argv[start:]
    for count in range(len(words), 0, -1):
        if words[:count] in table:
            return table[words[:count]]
    return None
