"""The machine's ceph.conf and admin keyring, and a replaced monitor in the other nodes' ceph.conf."""

import re
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.machines.config_copy import ConfigFile, replace_words, write_step
from nasclustergui.machines.files import replace_file_step
from nasclustergui.subsystem.rebuild import RebuildTarget
from nasclustergui.subsystems.ceph.rebuild.model import CephRebuildFacts
from nasclustergui.subsystems.ceph.setup.model import ADMIN_KEYRING, CONFIGURATION_FILE

_FSID = re.compile(r"^\s*fsid\s*=\s*\"?([-0-9a-f]{36})", re.MULTILINE)
_DAEMON_SECTION = re.compile(r"^\s*\[\w+\.[^\]\n]+\].*?(?=^\s*\[|\Z)", re.MULTILINE | re.DOTALL)
_NODE_SETTING = re.compile(r"^\s*((?:public|cluster)[ _-]addr|(?:osd[ _-])?crush[ _-]location)\s*=", re.MULTILINE)


def short_hostname(target: RebuildTarget) -> str:
    return target.machine.hostname.partition(".")[0]


def configuration_steps(facts: CephRebuildFacts, target: RebuildTarget, *, needs_admin_key: bool) -> Iterator[Step]:
    """Files that the machine already has are kept. Raises InvalidInput."""
    machine = target.machine.name
    own_files = facts.files[machine]
    if needs_admin_key and ADMIN_KEYRING not in own_files:
        yield write_step(machine, _template(facts, ADMIN_KEYRING))
    if CONFIGURATION_FILE not in own_files:
        template = _template(facts, CONFIGURATION_FILE)
        if setting := _NODE_SETTING.search(_DAEMON_SECTION.sub("", template.text)):
            text = _("{file} on {node} sets “{setting}”, which applies only to that node.")
            text = text.format(file=CONFIGURATION_FILE, node=facts.state.admin_node, setting=setting[1])
            raise InvalidInput(text, hint=_("Put that file on the machine yourself."))
        yield write_step(machine, replace(template, text=_with_new_monitor(template.text, facts, target)))
    elif _is_foreign(own_files[CONFIGURATION_FILE], facts):
        text = _("These nodes belong to different Ceph clusters: {nodes}.")
        raise InvalidInput(text.format(nodes=f"{facts.state.admin_node}, {machine}"))
    for node, files in facts.files.items():
        file = files.get(CONFIGURATION_FILE)
        if file and not _is_foreign(file, facts) and (text := _with_new_monitor(file.text, facts, target)) != file.text:
            title = _("Name the new monitor in {file}").format(file=file.path)
            yield replace_file_step(node, title, file.path, text, old=file.text, show_content=False)


def _template(facts: CephRebuildFacts, path: str) -> ConfigFile:
    node = facts.state.admin_node
    if path not in facts.files[node]:
        text = _("{file} on {node} is missing or empty.").format(file=path, node=node)
        raise InvalidInput(text, hint=_("Put that file on the machine yourself."))
    return facts.files[node][path].owned_by("ceph", "ceph")


def _is_foreign(configuration: ConfigFile, facts: CephRebuildFacts) -> bool:
    return any(fsid != facts.state.fsid for fsid in _FSID.findall(configuration.text))


def _with_new_monitor(text: str, facts: CephRebuildFacts, target: RebuildTarget) -> str:
    name = short_hostname(target)
    for monitor in facts.former.monitors if target.is_replacement else ():
        replacements = {
            monitor.address: target.closest_address(monitor.address),
            f"mon.{monitor.name}": f"mon.{name}",
            target.former.name: target.machine.name,
        }
        if not monitor.name.isdigit():  # A number could be the value of any setting.
            replacements[monitor.name] = name
        text = replace_words(text, replacements, in_paths=False)
    return text
