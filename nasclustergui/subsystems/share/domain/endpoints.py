"""The probes of a domain member, which belong to the endpoint of each of its shares."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.probes import Probe, ProbeSite
from nasclustergui.subsystems.share.config import domain as settings
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.probes import node_causes

PROBLEM_KEY_PREFIX = "share/domain/"
CONNECTION_PROBE = "programs.succeeds"
TRUST_PROBE = "domain.trust"
LOGIN_PROBE = "domain.login"
_DNS_INTERVAL = 120.0
_LOGIN_INTERVAL = 120.0  # Each run is an entry in the controller's security log.


def _domain_causes(node: ShareNode) -> tuple[str, ...]:
    """Return the prefixes of the problems that would keep the node from using the domain."""
    return (f"share/nodes/{node.name}/winbind", PROBLEM_KEY_PREFIX)


def domain_probes(node: ShareNode, smb_port: int) -> Iterator[Probe]:
    yield Probe(
        CONNECTION_PROBE,
        _("The connection to the domain {domain}").format(domain=node.domain),
        {"argv": ["wbinfo", "--ping-dc"]},
        site=ProbeSite.NODE,
        node=node.name,
        is_lasting=True,
        explained_by=_domain_causes(node),
        advice=_("Check the domain controllers, DNS and the clock. Try “wbinfo --ping-dc” and “net ads testjoin”."),
    )
    if not settings.is_active_directory_member(node):
        return
    login_probe = partial(
        Probe,
        site=ProbeSite.NODE,
        node=node.name,
        interval=_LOGIN_INTERVAL,
        explained_by=(*_domain_causes(node), *node_causes(node.name)),
    )
    yield login_probe(
        TRUST_PROBE,
        _("The domain {domain}").format(domain=node.domain),
        advice=_("If the computer account was deleted, disabled or reset, join the domain again with that account."),
    )
    if settings.domain_id_option(node, "backend") in settings.COMPLETE_BACKENDS:
        host = node.bound_addresses[0] if node.bound_addresses else "127.0.0.1"
        yield login_probe(
            LOGIN_PROBE,
            _("SMB with an account of {domain}").format(domain=node.domain),
            {"name": node.global_parameters.get("netbios name", ""), "host": host, "port": smb_port},
            advice=_login_advice(node),
        )


def dns_probes(state: ShareState, node: ShareNode) -> Iterator[Probe]:
    """Clients may use another name, so one that has never resolved is no fault."""
    floating = sorted(address for address in state.general_addresses if ":" not in address)
    if floating and node.is_clustered and settings.is_active_directory_member(node):
        name = settings.computer_account(node).dns_name
        yield Probe(
            "domain.dns_name",
            _("The DNS name {name}").format(name=name),
            {"name": name, "addresses": floating},
            site=ProbeSite.NODE,
            node=node.name,
            service=f"dns/{name}",
            is_advisory=True,
            may_be_unused=True,
            interval=_DNS_INTERVAL,
            explained_by=(PROBLEM_KEY_PREFIX,),
            advice=_("Run “share domain update-dns”, or correct the records on the DNS server."),
        )


def volume_name_probes(node: ShareNode, name: str, addresses: list[str], smb_port: int) -> Iterator[Probe]:
    """Check the name that was registered for a failover volume. Clients can still use its address."""
    probe = partial(
        Probe,
        site=ProbeSite.NODE,
        node=node.name,
        is_advisory=True,
        explained_by=(*_domain_causes(node), *node_causes(node.name)),
        advice=_("Register the failover volume in the domain again."),
    )
    yield probe(
        "domain.dns_name",
        _("The DNS name {name}").format(name=name),
        {"name": name, "addresses": addresses},
        service=f"dns/{name}",
        interval=_DNS_INTERVAL,
    )
    if settings.domain_id_option(node, "backend") in settings.COMPLETE_BACKENDS:
        yield probe(
            LOGIN_PROBE,
            _("Kerberos for {name}").format(name=name),
            {"name": name, "host": addresses[0], "port": smb_port},
            interval=_LOGIN_INTERVAL,
        )


def kerberos_id_probes(node: ShareNode) -> Iterator[Probe]:
    is_member = node.is_clustered and settings.is_active_directory_member(node)
    if is_member and settings.allocates_default_ids(node.global_parameters):
        yield Probe(
            "programs.succeeds",
            _("The ID mapping for Kerberos tickets"),
            {"argv": list(settings.MAP_ASSERTED_IDENTITIES)},
            site=ProbeSite.NODE,
            node=node.name,
            is_advisory=True,
            interval=_LOGIN_INTERVAL,
            explained_by=(*_domain_causes(node), *node_causes(node.name)),
            advice=_("Users can lack their groups. Join the domain again with the existing account (--reuse-account)."),
        )


def _login_advice(node: ShareNode) -> str:
    method = node.global_parameters.get("kerberos method", "")
    if "keytab" in method.lower():
        text = _("With “{setting}”, Kerberos needs the computer account's current keys in the keytab.")
        kerberos = text.format(setting=f"kerberos method = {method}")
    else:
        kerberos = _(
            "If only Kerberos fails, check the clock, and look for missing or duplicate service principal names."
        )
    return join_sentences(
        kerberos, _("Otherwise, check the trust, the ID range, and that /etc/nsswitch.conf lists winbind.")
    )
