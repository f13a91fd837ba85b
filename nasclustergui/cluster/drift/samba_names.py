"""Drift of Samba's workgroup and NetBIOS name from the central configuration."""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.resources import load_compact_script
from nasclustergui.keyvalue.central_config import NETBIOS_NAME_KEY, WORKGROUP_KEY, CentralConfig
from nasclustergui.machines.files import with_replace_file, with_restore_file
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node

_PARAMETERS = {WORKGROUP_KEY: "workgroup", NETBIOS_NAME_KEY: "netbios name"}
_READ_SCRIPT = r"""settings=$(testparm -sv 2>&1) || { echo "$settings" >&2; exit 1; }
echo "$settings" | sed -En 's/^\s(workgroup|netbios|clustering)( name)? = /@\1 /p; s/^Server role: /@role /p'
echo @end"""


class SambaIdentity(NamedTuple):
    workgroup: str
    netbios_name: str = ""
    is_clustered: bool = False
    is_in_domain: bool = False


def read_identity(node: Node, job: Job) -> SambaIdentity:
    tags = require_tagged_lines(node.name, node.run(shell(_READ_SCRIPT), job))
    return SambaIdentity(
        workgroup=tags.get("workgroup", [""])[0],
        netbios_name=tags.get("netbios", [""])[0],
        is_clustered=tags.get("clustering") == ["Yes"],
        is_in_domain=tags.get("role") != ["ROLE_STANDALONE"],
    )


def samba_drift(servers: Mapping[str, SambaIdentity], config: CentralConfig) -> Iterator[Drift]:
    for drift in (*_workgroup_drift(servers, config), *_netbios_name_drift(servers, config)):
        if servers[drift.node].is_in_domain:
            reason = _("The node belongs to a Windows domain. Changing this name would break its membership.")
            yield drift._replace(enforce_plan_factory=None, explanation=reason)
        else:
            yield drift


def _workgroup_drift(servers: Mapping[str, SambaIdentity], config: CentralConfig) -> Iterator[Drift]:
    desired = config.value(WORKGROUP_KEY)
    for node, server in servers.items():
        if desired and server.workgroup.upper() != desired.upper():
            yield Drift(
                key=f"nodes/workgroup/{node}",
                setting=_("Windows workgroup"),
                node=node,
                desired_value=desired,
                file_value=server.workgroup,
                explanation=_("Windows clients look for the node in a different workgroup."),
                enforce_plan_factory=partial(plan_set_samba_name, WORKGROUP_KEY, {node: server.workgroup}, desired),
                adopt_plan_factory=config.write_plan_factory(WORKGROUP_KEY, server.workgroup),
            )


def _netbios_name_drift(servers: Mapping[str, SambaIdentity], config: CentralConfig) -> Iterator[Drift]:
    """CTDB nodes are one server and are renamed together. Independent servers must keep their own names."""
    desired = config.value(NETBIOS_NAME_KEY)
    differing = {
        node: server.netbios_name
        for node, server in servers.items()
        if desired and server.is_clustered and server.netbios_name.upper() != desired.upper()
    }
    renamed = {node: name for node, name in differing.items() if not servers[node].is_in_domain}
    for node, name in differing.items():
        yield Drift(
            key=f"nodes/netbios-name/{node}",
            setting=_("NetBIOS name"),
            node=node,
            desired_value=desired,
            file_value=name,
            explanation=_("All CTDB nodes must present the cluster's name to Windows clients."),
            enforce_plan_factory=partial(plan_set_samba_name, NETBIOS_NAME_KEY, renamed, desired),
            adopt_plan_factory=config.write_plan_factory(NETBIOS_NAME_KEY, name),
        )


def plan_set_samba_name(key: str, current_names: Mapping[str, str], name: str, cluster: str) -> Plan:
    """Plan to apply the value of a central key to the nodes in `current_names`. Raises InvalidInput."""
    from nasclustergui.keyvalue.keys.schema import require_valid_value

    require_valid_value(key.encode(), name.encode())
    if "%" in name:
        message = _("“{text}” contains “{character}”, which Samba would not keep as it is.")
        raise InvalidInput(message.format(text=name, character="%"))
    if key == WORKGROUP_KEY:
        title = _("Set the workgroup of {node} to {name}")
        result = _("Samba is configured with the workgroup {name}")
    else:
        title = _("Set the NetBIOS name of {node} to {name}")
        result = _("Samba is configured with the NetBIOS name {name}")
    parameter = _PARAMETERS[key]
    script = with_replace_file(with_restore_file(load_compact_script("share", "set_samba_name.sh")))
    read_back = Command(("testparm", "-s", f"--parameter-name={parameter}"))
    steps = tuple(
        Step(
            title=title.format(node=node, name=name),
            node=node,
            command=shell(script, parameter, name),
            driver="nodes",
            risk=Risk.CAUTION,
            undo_text=_("Reversible"),
            undo_command=shell(script, parameter, previous),
            postconditions=(command_succeeds(result.format(name=name), read_back, expected_output=name.upper()),),
        )
        for node, previous in current_names.items()
    )
    nodes = summarize_names(current_names)
    reloads = _("Samba on {node} reloads its configuration").format(node=nodes)
    return Plan(
        title=title.format(node=nodes, name=name),
        cluster=cluster,
        steps=steps,
        consequences=(Consequence(Severity.INFO, reloads, _("Open files are unaffected.")),),
        undo_text=_("The previous file is kept as smb.conf.old."),
        locked_resources=tuple(resource_path("node", node, "system") for node in current_names),
        estimated_seconds=3.0 * len(steps),
        icon="file-text",
        rollback_on_failure=True,
    )
