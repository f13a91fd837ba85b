"""The situations in which creating or extending etcd would lose data or cannot succeed."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.local.authority import missing_authority_error
from nasclustergui.local.certificates import is_signed_by
from nasclustergui.subsystems.etcd.bootstrap.model import BootstrapFacts, EtcdNodeFacts
from nasclustergui.subsystems.etcd.node_roles.model import PromotionStage
from nasclustergui.subsystems.etcd.node_roles.preflight import ignored_settings_finding
from nasclustergui.subsystems.etcd.node_roles.settings import DEFAULT_DATA_DIR, ENVIRONMENT_FILE


def require_ready_to_bootstrap(facts: BootstrapFacts) -> None:
    """Raise InvalidInput, with a remedy, if the steps must not run."""
    if not facts.managers:
        raise InvalidInput(_("etcd needs at least one manager."))
    for node in facts.nodes:
        if node.spec.is_manager:
            _check_existing_etcd(node)
            _check_membership(facts, node)
        elif node.has_ever_started:
            text = _("{node} is an etcd member: demote it first.").format(node=node.spec.name)
            raise InvalidInput(text, hint=_demotion_hint(node))
    etcd = facts.profile.etcd
    has_other_endpoints = not set(etcd.endpoints) <= set(facts.endpoints)
    if not facts.cluster_exists and (facts.has_custom_client_certificate or has_other_endpoints):
        hint = _("Remove the etcd settings from the profile to create a new etcd cluster.")
        raise InvalidInput(_("The profile refers to another etcd cluster."), hint=hint)
    tokens = {
        node.installation.file_settings["ETCD_INITIAL_CLUSTER_TOKEN"] for node in facts.nodes if node.has_ever_started
    }
    if len(tokens) > 1:
        raise InvalidInput(_("The managers belong to different etcd clusters."))


def require_trusted_ca(facts: BootstrapFacts) -> None:
    """Raise InvalidInput unless the stored CA is the one that an existing cluster trusts."""
    for node in facts.managers:
        if not node.has_ever_started:
            continue
        if facts.ca_certificate is None or (
            node.certificate and not is_signed_by(node.certificate.pem, facts.ca_certificate.pem)
        ):
            raise missing_authority_error()


def _check_existing_etcd(node: EtcdNodeFacts) -> None:
    if node.is_configured_by_app:
        return
    name = node.spec.name
    installation = node.installation
    has_own_settings = installation.file_settings or set(installation.settings) - {"ETCD_NAME", "ETCD_DATA_DIR"}
    if has_own_settings or installation.settings.get("ETCD_DATA_DIR", DEFAULT_DATA_DIR) != DEFAULT_DATA_DIR:
        text = _("etcd on {node} is already configured for another cluster.").format(node=name)
        hint = _("If that etcd instance is no longer needed, stop it and remove its settings, usually in {file}.")
        raise InvalidInput(text, hint=hint.format(file=ENVIRONMENT_FILE))
    if installation.version and installation.ignores_environment_file:
        finding = ignored_settings_finding(name)
        raise InvalidInput(finding.text, hint=finding.details)
    if node.default_etcd_has_keys:
        hint = _(
            "If the keys are no longer needed, run “systemctl stop etcd” on that node. "
            "The data directory is then renamed, not deleted."
        )
        raise InvalidInput(_("The etcd that already runs on {node} holds keys.").format(node=name), hint=hint)


def _check_membership(facts: BootstrapFacts, node: EtcdNodeFacts) -> None:
    stage = facts.promotion_stage(node)
    settings = node.installation.file_settings
    if node.has_ever_started and settings.get("ETCD_INITIAL_ADVERTISE_PEER_URLS") != node.spec.peer_url:
        text = _("etcd on {node} was set up with another address.")
    elif not node.has_ever_started and stage in (PromotionStage.LEARNER, PromotionStage.VOTER):
        text = _("{node} is an etcd member, but has lost its etcd data or settings.")
    elif node.has_ever_started and facts.members_by_peer_url and stage is PromotionStage.NOT_MEMBER:
        text = _("{node} is not a member but has etcd leftovers.")
    else:
        return
    raise InvalidInput(text.format(node=node.spec.name), hint=_demotion_hint(node))


def _demotion_hint(node: EtcdNodeFacts) -> str:
    return _("Run “nasclustergui node demote {node}”, then try again.").format(node=node.spec.name)
