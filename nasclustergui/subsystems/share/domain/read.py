"""Locate a domain from the nodes, and search its accounts. Nothing is changed."""

import json
import re
from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import check_result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.share.config.domain import computer_account, netbios_name
from nasclustergui.subsystems.share.domain.commands import LOOKUP_TIMEOUT, locate_command, net_ads_command
from nasclustergui.subsystems.share.domain.faults import require_usable_domain
from nasclustergui.subsystems.share.domain.validation import require_domain_member
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.model.domain import DOMAIN_PACKAGES, DomainAccount, DomainFacts, DomainLookup
from nasclustergui.subsystems.share.model.state import ShareState

MIN_SEARCH_LENGTH = 2
# Values of sAMAccountType. Distribution groups grant no access.
_USER_TYPE = "805306368"
_SECURITY_GROUP_TYPES = ("268435456", "536870912")
_NOT_BUILT_IN = "(!(groupType:1.2.840.113556.1.4.803:=1))"  # Those groups exist only on the controllers.
_SEARCH = 'net_ads search --machine-pass "$1" sAMAccountName sAMAccountType displayName'


def look_up_domain(
    node: Node, realm: str, job: Job, *, host: str = "", timeout: float = LOOKUP_TIMEOUT
) -> DomainLookup:
    result = node.run(locate_command(realm, host, timeout=timeout), job)
    try:
        lookup: DomainLookup = from_json_data(DomainLookup, {"realm": realm, **json.loads(result.stdout)})
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(node.name, result) from error
    return lookup


def look_up_where_possible(
    nodes: Iterable[Node], realm: str, job: Job, *, timeout: float = LOOKUP_TIMEOUT
) -> dict[str, DomainLookup]:
    """Leave out the nodes that cannot tell, such as a new one without Python."""
    results = gather_outcomes({node.name: partial(look_up_domain, node, realm, timeout=timeout) for node in nodes}, job)
    return {name: result for name, result in results.items() if not isinstance(result, NasError)}


def read_domain_facts(nodes: Nodes, state: ShareState, realm: str, job: Job) -> DomainFacts:
    members = require_all_members(state)
    host = f"{netbios_name(members[0])}.{realm}"
    lookups = {node.name: partial(look_up_domain, nodes[node.name], realm, host=host) for node in members}
    packages = {node.name: partial(read_packages, nodes[node.name], DOMAIN_PACKAGES) for node in members}
    return DomainFacts(realm, lookups=gather_or_raise(lookups, job), packages=gather_or_raise(packages, job))


def search_accounts(nodes: Nodes, state: ShareState, text: str, job: Job) -> list[DomainAccount]:
    """Return the users and groups whose login, first, last or display name starts with the text."""
    member = require_domain_member(state)
    account = computer_account(member)
    command = replace(net_ads_command(account, _SEARCH, search_filter(text)), include_in_recording=False)
    node = nodes[member.name]
    result = node.run(command, job)
    if result.status:
        require_usable_domain({node.name: look_up_domain(node, account.realm, job)})
    prefix = account.workgroup + member.global_parameters.get("winbind separator", "\\")
    return parse_accounts(check_result(node.name, command, result).stdout, prefix)


def search_filter(text: str) -> str:
    name = text.rpartition("\\")[2].strip().removeprefix("@")
    if len(name) < MIN_SEARCH_LENGTH or not name.isprintable():
        raise InvalidInput(_("Enter at least the first two letters of a name."))
    escaped = "".join(f"\\{byte:02x}" for byte in name.encode())
    types = "".join(f"(sAMAccountType={value})" for value in (_USER_TYPE, *_SECURITY_GROUP_TYPES))
    return f"(&(anr={escaped})(|{types}){_NOT_BUILT_IN})"


def parse_accounts(output: str, prefix: str) -> list[DomainAccount]:
    accounts = []
    for entry in output.split("\n\n"):
        values = dict(re.findall(r"^(\w+): (.*)", entry, re.MULTILINE))
        if name := values.get("sAMAccountName"):
            is_group = values.get("sAMAccountType") in _SECURITY_GROUP_TYPES
            qualified = f"@{prefix}{name}" if is_group else f"{prefix}{name}"
            accounts.append(DomainAccount(qualified, is_group, values.get("displayName", "")))
    return sorted(accounts, key=lambda account: account.name.casefold())
