"""Drift in the administrators' SSH keys, and between this workstation's profile and the cluster's node list."""

from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.cluster.administrators.keys import KeyFacts, plan_authorize_key
from nasclustergui.cluster.administrators.node_list_plans import plan_update_profile
from nasclustergui.cluster.administrators.read import read_key_facts, read_node_changes
from nasclustergui.cluster.credentials.model import AuthorizedKey
from nasclustergui.cluster.drift.node_settings import not_compared_drift
from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session


def read_key_drift(session: Session, online: Sequence[str], job: Job) -> list[Drift]:
    return list(key_drifts(read_key_facts(session, online, job)))


def key_drifts(facts: KeyFacts) -> Iterator[Drift]:
    for node, error in facts.errors.items():
        yield not_compared_drift(_("SSH keys on {node}").format(node=node), NasError(error))
    for node, logins in facts.logins.items():
        common, _rare = facts.lacking(node, facts.logins)
        for key in common:
            yield Drift(
                key=f"nodes/ssh-key/{node}/{_key_id(key)}",
                setting=_("SSH key {key}").format(key=key.label),
                node=node,
                desired_value=_("authorized"),
                file_value=_("missing"),
                explanation=_("Most other nodes accept this key. Enforce it only if its owner is an administrator."),
                enforce_plan_factory=partial(plan_authorize_key, facts, key, [node]),
            )
        revoked = {key.fingerprint: key for key in logins.keys if key.fingerprint in facts.revoked}
        for key in revoked.values():
            yield Drift(
                key=f"nodes/revoked-ssh-key/{node}/{_key_id(key)}",
                setting=_("SSH key {key}").format(key=key.label),
                node=node,
                desired_value=_("revoked"),
                file_value=_("authorized"),
                explanation=_("Revoke the key with “cluster replace-credentials --revoke”."),
            )


def _key_id(key: AuthorizedKey) -> str:
    """Return the fingerprint in a form that can be part of a key in etcd or Consul."""
    return key.fingerprint.removeprefix("SHA256:").replace("/", "_").replace("+", "-")


def read_profile_drift(session: Session, online: Sequence[str], job: Job) -> list[Drift]:
    changes = read_node_changes(session, online, job)
    if not changes:
        return []
    profile = session.read_stored_profile()
    drift = Drift(
        key="settings/nodes",
        setting=_("Nodes in this workstation's profile"),
        desired_value=join_sentences(*(change.description for change in changes)),
        explanation=_("The nodes were changed from another workstation. Use “Enforce” to update the profile."),
        enforce_plan_factory=lambda _cluster: plan_update_profile(profile, changes),
    )
    return [drift]
