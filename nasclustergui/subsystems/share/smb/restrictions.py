"""Notice when a share that was open has been closed outside the application.

A disabled or read-only share may be intended, so the setting alone is no fault. It is reported only if this workstation
has seen the share without it, and if no plan of the application has set it.
"""

from collections.abc import Iterator, Sequence

from nasclustergui.local.reached_services import ReachedServices, workstation_name
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.host_rules import admits_address
from nasclustergui.subsystems.share.config.parameters import INTENDED_NETWORKS, INTENDED_READ_ONLY, parse_list
from nasclustergui.subsystems.share.model.shares import MOVE_PARAMETER, NewRestriction, SmbShare, parse_smb_bool

_SERVICE_PREFIX = "share/smb/"


def find_new_restrictions(
    shares: Sequence[SmbShare], reached: ReachedServices, address: str
) -> tuple[NewRestriction, ...]:
    """Compare the shares with what `reached` remembers, and update it. `address` is the workstation's, or ""."""
    place = workstation_name(address)
    found = []
    remembered = []
    for share in shares:
        for right, setting in _restrictions(share, address):
            service = f"{_SERVICE_PREFIX}{share.name}/{right}"
            if not setting:
                remembered.append(service)
            elif (place, service) in reached:
                remembered.append(service)
                found.append(NewRestriction(share.name, setting, refuses_only_writes=right == "write"))
    reached.replace_services(place, _SERVICE_PREFIX, remembered)
    return tuple(found)


def _restrictions(share: SmbShare, address: str) -> Iterator[tuple[str, str]]:
    """Yield each right of the clients with the setting that denies it, or with "". Omit those denied on purpose."""
    if share.is_local_homes:
        return
    if share.parameters.get(MOVE_PARAMETER) != "closed":
        yield "connect", "available = no" if is_share_disabled(share) else ""
    if not parse_smb_bool(share.parameter_value("read only", "yes")):
        yield "write", ""
    elif not share.parameter_value(INTENDED_READ_ONLY):
        yield "write", "read only = yes"
    allow = parse_list(share.parameter_value("hosts allow"))
    deny = parse_list(share.parameters.get("hosts deny", ""))  # The contact probe finds a list in [global].
    is_admitted = admits_address(allow, deny, address) if address else None
    if is_admitted:
        yield "address", ""
    elif is_admitted is False and deny:
        yield "address", f"hosts deny = {' '.join(deny)}"
    elif is_admitted is False and allow != parse_list(share.parameter_value(INTENDED_NETWORKS)):
        yield "address", f"hosts allow = {' '.join(allow)}"
