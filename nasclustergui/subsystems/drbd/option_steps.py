"""Change an option on all nodes, both at runtime and in their files."""

from collections.abc import Iterator
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.subsystems.drbd import commands, guards
from nasclustergui.subsystems.drbd.checks.postconditions import HasOption
from nasclustergui.subsystems.drbd.model import DrbdState, Replica, Resource
from nasclustergui.subsystems.drbd.steps import ReplicaSteps


@dataclass(frozen=True)
class DrbdOption:
    """An option of the `net` section, or a resync option of the `disk` section."""

    section: str
    name: str

    @property
    def key(self) -> str:
        return f"{self.section}.{self.name}"

    def value_on(self, replica: Replica) -> str:
        """Return the value in the node's files, or "" if they have none that applies to all connections."""
        values = replica.config.option_values(self.key) if replica.config else set()
        return values.pop() if len(values) == 1 else ""


def set_option_steps(state: DrbdState, resource: Resource, option: DrbdOption, value: str) -> Iterator[Step]:
    """Yield the steps, which can be repeated. `value` is spelled as `drbdsetup show` prints it. Raises InvalidInput.

    `drbdadm adjust` is avoided, because it would also connect, attach and apply other pending edits.
    """
    guards.refuse_linstor(resource)
    for replica in resource.replicas:
        file = guards.require_config_file(resource, replica)
        names = {"option": option.name, "value": value, "file": file, "node": replica.node}
        if replica.config and any(key.endswith(f".{option.key}") for key in replica.config.options):
            text = _("{file} on {node} sets {option} per host, volume or connection.").format(**names)
            raise InvalidInput(text, hint=_("Edit the file, then run drbdadm adjust."))
        on_node = ReplicaSteps(resource, replica.node)
        if replica.is_up and not (replica.is_diskless_client and option.section == "disk"):
            is_per_peer = option.section == "disk" and state.node(replica.node).is_version_9
            subcommand = "peer-device-options" if is_per_peer else f"{option.section}-options"
            is_running = command_succeeds(
                _("DRBD on {node} runs with {option} {value}").format(**names),
                commands.read_running_option(resource, option.name),
                expected_output=value,
            )
            command = commands.drbdadm(resource, subcommand, f"--{option.name}={value}")
            yield on_node.build_step(_("Set {option} to {value} at runtime").format(**names), command, is_running)
        if option.value_on(replica) != value:
            yield on_node.build_step(
                _("Set {option} to {value} in {file}").format(**names),
                commands.edit_configuration(file, resource, "set", option.section, option.name, value),
                on_node.expect(HasOption, option.key, value),
            )
