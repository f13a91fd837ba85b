"""The tabs of the etcd page, in order."""

from nasclustergui.core.i18n import _


def tab_titles() -> dict[str, str]:
    """Return the title of each tab by its ID, which is used in action IDs such as "config.members:node1"."""
    return {
        "keys": _("Keys"),
        "members": _("Members"),
        "changes": _("Changes"),
        "history": _("History"),
        "compare": _("Compare"),
        "prefixes": _("Import/export"),
        "coordination": _("Coordination"),
        "access": _("Access"),
    }


def coordination_titles() -> dict[str, str]:
    return {
        "locks": _("Locks and elections"),
        "leases": _("Leases"),
        "heartbeats": _("Heartbeats"),
        "services": _("Services"),
    }


def access_titles() -> dict[str, str]:
    return {"users": _("Users"), "roles": _("Roles"), "certificates": _("Certificates")}
