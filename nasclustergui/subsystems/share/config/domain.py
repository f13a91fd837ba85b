"""The parameters of smb.conf that make Samba a domain member, and its ID mapping. No I/O."""

import re
from collections.abc import Mapping, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.domain import ComputerAccount
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState

DEFAULT_ID_RANGE = "1000000-9999999"
_FALLBACK_ID_RANGE = "900000-999999"  # For built-in groups and trusted domains
_VALID_IDS = range(1000, 2**31)
_MIN_RANGE_SIZE = 10_000
_COPIED_PREFIXES = ("winbind ", "template ", "password server", "allow trusted domains", "min domain uid")
ALLOCATING_BACKENDS = ("tdb", "tdb2", "autorid")  # They hand out IDs in the order of first use.
# Kerberos tickets carry one of these. A Samba controller may fail to look them up, and winbind then drops
# every group whose ID is not cached from the user's session.
ASSERTED_IDENTITY_SIDS = ("S-1-18-1", "S-1-18-2")
MAP_ASSERTED_IDENTITIES = ("wbinfo", *(f"--sid-to-gid={sid}" for sid in ASSERTED_IDENTITY_SIDS))
COMPLETE_BACKENDS = (*ALLOCATING_BACKENDS, "rid", "hash")  # They have an ID for every account.
_SELF_CONTAINED_BACKENDS = (*COMPLETE_BACKENDS, "ad")


def netbios_name(node: ShareNode) -> str:
    """Return the configured name, or else the node's, which is usually the host name that Samba defaults to."""
    return node.global_parameters.get("netbios name", node.name).upper()


def computer_account(node: ShareNode) -> ComputerAccount:
    parameters = node.global_parameters
    return ComputerAccount(
        name=netbios_name(node),
        realm=parameters.get("realm", "").upper(),
        workgroup=parameters.get("workgroup", "WORKGROUP").upper(),
    )


def is_active_directory_member(node: ShareNode) -> bool:
    is_nt4_style = node.global_parameters.get("security", "").lower() == "domain"
    return node.is_domain_member and "realm" in node.global_parameters and not is_nt4_style


def volume_name_parameter(volume: str) -> str:
    """Return the parameter of [global] that records a failover volume's registered name. Samba ignores it."""
    return f"nascluster:dnsname:{volume.lower()}"


def volume_dns_name(state: ShareState, volume: str) -> str:
    """Return the failover volume's own name in the domain, or ""."""
    members = (node for node in state.clustered_nodes if is_active_directory_member(node))
    return next(filter(None, (node.global_parameters.get(volume_name_parameter(volume)) for node in members)), "")


def id_mapping(node: ShareNode) -> dict[str, str]:
    """Return the `idmap config` parameters in one spelling."""
    mapping = {}
    for name, value in node.global_parameters.items():
        if match := re.fullmatch(r"idmap config\s*(.*?)\s*:\s*(.*)", name.lower()):
            mapping[_key(match[1], match[2])] = value.replace(" ", "") if match[2] == "range" else value
    return dict(sorted(mapping.items()))


def _key(workgroup: str, option: str) -> str:
    return f"idmap config {workgroup.upper()} : {option}"


def has_id_range(node: ShareNode) -> bool:
    return any(name.endswith(": range") for name in id_mapping(node))


def domain_id_option(node: ShareNode, option: str) -> str:
    """Return the "backend" or "range" that applies to the node's own domain, or ""."""
    mapping = id_mapping(node)
    workgroup = computer_account(node).workgroup
    return mapping.get(_key(workgroup if _key(workgroup, "backend") in mapping else "*", option), "").lower()


def copy_obstacle(node: ShareNode) -> str:
    """Return why `copied_settings` and CTDB's databases would not make another node an equal member, or ""."""
    if not is_active_directory_member(node) or not has_id_range(node):
        text = _("Samba is not an Active Directory member of {domain} with an ID range.")
        return text.format(domain=node.domain)
    for name, value in {**node.global_parameters, **id_mapping(node)}.items():
        is_backend = name.startswith("idmap config") and name.endswith(": backend")
        needs_keytab = name == "kerberos method" and value.lower() in ("system keytab", "dedicated keytab")
        if needs_keytab or (is_backend and value.lower() not in _SELF_CONTAINED_BACKENDS):
            text = _("“{setting}” depends on files or services outside Samba.")
            return text.format(setting=f"{name} = {value}")
    return ""


def copied_settings(member: ShareNode) -> dict[str, str]:
    """Return the parameters that give another node the same membership, names and IDs."""
    further = {name: value for name, value in member.global_parameters.items() if name.startswith(_COPIED_PREFIXES)}
    return {**_role_settings(computer_account(member)), **id_mapping(member), **further}


def new_settings(account: ComputerAccount, nodes: Sequence[ShareNode], id_range: str) -> dict[str, str]:
    """Return the parameters for a first join. A configured ID mapping is kept. Raises InvalidInput."""
    configured = [id_mapping(node) for node in nodes if has_id_range(node)]
    mapping = configured[0] if configured else {}
    if any(other != mapping for other in configured):
        raise InvalidInput(_("The nodes have different “idmap config” settings."))
    if _key("*", "range") not in mapping:
        _require_free_range(_FALLBACK_ID_RANGE, mapping, nodes)
        mapping |= {_key("*", "backend"): "tdb", _key("*", "range"): _FALLBACK_ID_RANGE}
    if _key(account.workgroup, "backend") in mapping or mapping.get(_key("*", "backend")) == "autorid":
        require_same_range(id_range, mapping.get(_key(account.workgroup, "range"), mapping[_key("*", "range")]))
    else:
        id_range = id_range or DEFAULT_ID_RANGE
        _require_free_range(id_range, mapping, nodes)
        mapping |= {_key(account.workgroup, "backend"): "rid", _key(account.workgroup, "range"): id_range}
    return {**_role_settings(account), **mapping}


def require_same_range(requested: str, configured: str) -> None:
    if requested not in ("", configured):
        text = _("Samba already maps the domain to the IDs {range}, which are kept.")
        raise InvalidInput(text.format(range=configured), field="id-range")


def _role_settings(account: ComputerAccount) -> dict[str, str]:
    return {"server role": "member server", "security": "ads", "realm": account.realm, "workgroup": account.workgroup}


def _parse_range(text: str) -> range:
    match = re.fullmatch(r"([1-9][0-9]{0,9})-([1-9][0-9]{0,9})", text)
    return range(int(match[1]), int(match[2]) + 1) if match else range(0)


def _require_free_range(text: str, mapping: dict[str, str], nodes: Sequence[ShareNode]) -> None:
    ids = _parse_range(text)
    if len(ids) < _MIN_RANGE_SIZE or ids[0] not in _VALID_IDS or ids[-1] not in _VALID_IDS:
        message = _("Enter a range of at least {count} IDs, such as {example}.")
        raise InvalidInput(message.format(count=_MIN_RANGE_SIZE, example=DEFAULT_ID_RANGE), field="id-range")
    owners = [
        f"{name} = {value}"
        for name, value in mapping.items()
        if (other := _parse_range(value)) and other.start < ids.stop and ids.start < other.stop
    ]
    owners += (user.name for node in nodes for user in node.users if user.uid in ids)
    owners += (f"@{group.name}" for node in nodes for group in node.groups if group.gid in ids)
    if owners:
        message = _("The IDs {range} overlap with “{name}”.")
        raise InvalidInput(message.format(range=text, name=owners[0]), field="id-range")


def allocates_default_ids(parameters: Mapping[str, str]) -> bool:
    """Return whether SIDs outside the configured domains get their IDs from winbind's own database."""
    options = {name.replace(" ", "").lower(): value.lower() for name, value in parameters.items()}
    if "idmapconfig*:readonly" in options:
        return False
    return options.get("idmapconfig*:backend", "tdb") == "tdb" and "idmapconfig*:range" in options
