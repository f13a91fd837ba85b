"""Parse the options with which DRBD 9 runs. They differ from the files until `drbdadm adjust` has been run."""

from collections.abc import Iterable
from contextlib import suppress

from nasclustergui.subsystems.drbd.config.model import ResourceConfig
from nasclustergui.subsystems.drbd.config.options import collect_options, parse_connections
from nasclustergui.subsystems.drbd.config.syntax import InvalidStatement, parse_statements


def parse_running_configs(lines: Iterable[str]) -> dict[str, ResourceConfig]:
    """Return the resources in snapshot.pl's excerpt of `drbdsetup show`, up to the first that cannot be parsed."""
    configs = {}
    with suppress(InvalidStatement):
        for section in parse_statements("drbdsetup show", "\n".join(lines)):
            name = section.first_argument()
            configs[name] = ResourceConfig(
                name, file="", hosts=(), options=collect_options(section), connections=parse_connections(section)
            )
    return configs
