"""Which SSH keys a node lacks of those that the other nodes accept, and the steps that add them. No I/O."""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from nasclustergui.cluster.administrators.model import KeyAdmission
from nasclustergui.cluster.credentials.authorized_keys import authorization_command, is_authorized_command
from nasclustergui.cluster.credentials.model import AuthorizedKey, NodeLogins
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resource_paths import resource_path


@dataclass(frozen=True)
class KeyFacts:
    """The authorised keys of a cluster.

    Attributes:
        logins: By node, for those that could be read.
        users: By node, the account to which this workstation logs in.
        own_keys: The fingerprints of this workstation's keys, which the login's own steps install.
        revoked: The fingerprints that a replacement of the credentials has revoked.
        errors: Why a node could not be read, by node.
    """

    logins: Mapping[str, NodeLogins] = field(default_factory=dict)
    users: Mapping[str, str] = field(default_factory=dict)
    own_keys: frozenset[str] = frozenset()
    revoked: frozenset[str] = frozenset()
    errors: Mapping[str, str] = field(default_factory=dict)

    def accepted(self, node: str, user: str) -> list[AuthorizedKey]:
        """Return the user's keys in the files that sshd reads on the node."""
        logins = self.logins[node]
        return [key for key in logins.keys if key.user == user and key.file in logins.active_files]

    def lacking(self, node: str, others: Iterable[str]) -> tuple[list[AuthorizedKey], list[AuthorizedKey]]:
        """Return the other administrators' keys that the node lacks: those that most `others` have, and the rest.

        Keys are compared with their restrictions. Those with a forced command belong to programs, and are left out.
        """
        user = self.users[node]
        excluded = {*self.own_keys, *self.revoked, *(key.fingerprint for key in self.accepted(node, user))}
        sources = [name for name in others if name != node and name in self.logins]
        candidates: dict[tuple[bytes, str], AuthorizedKey] = {}
        counts: Counter[tuple[bytes, str]] = Counter()
        for name in sources:
            keys = (key for key in self.accepted(name, user) if key.is_personal and key.fingerprint not in excluded)
            on_source = {(key.blob, key.options): key for key in keys}
            counts.update(on_source.keys())
            candidates = on_source | candidates
        common = [key for identity, key in sorted(candidates.items()) if 2 * counts[identity] > len(sources)]
        blobs = {key.blob for key in common}
        return common, [key for _identity, key in sorted(candidates.items()) if key.blob not in blobs]


def admit_administrators(facts: KeyFacts, new_nodes: Iterable[str]) -> KeyAdmission:
    new = list(new_nodes)
    others = [name for name in facts.logins if name not in new]
    steps: list[Step] = []
    consequences = []
    for node in new:
        if node not in facts.logins:
            title = _("Other administrators' SSH keys are not copied to {node}").format(node=node)
            consequences.append(Consequence(Severity.WARN, title, facts.errors.get(node, "")))
            continue
        common, rare = facts.lacking(node, others)
        steps += (authorization_step(facts, node, key) for key in common)
        if common:
            consequences.append(_access_warning(facts, [node], common))
        if rare:
            title = _("SSH keys that only some nodes accept are not copied to {node}").format(node=node)
            consequences.append(Consequence(Severity.INFO, title, _describe(rare)))
    return KeyAdmission(tuple(steps), tuple(consequences))


def plan_authorize_key(facts: KeyFacts, key: AuthorizedKey, nodes: Iterable[str], cluster: str) -> Plan:
    """Plan to let the key log in like this workstation, on those nodes that lack it. Raises InvalidInput."""
    if key.fingerprint in facts.revoked:
        text = _("The SSH key {key} was revoked when the credentials were replaced.").format(key=key.fingerprint)
        raise InvalidInput(text, hint=_("Its owner needs a new key."))
    names = list(nodes)
    for node in names:
        if node not in facts.logins:
            text = _("The SSH keys of {node} cannot be read.").format(node=node)
            raise InvalidInput(text, hint=facts.errors.get(node, ""))
    lacking = [
        name for name in names if all(key.blob != known.blob for known in facts.accepted(name, facts.users[name]))
    ]
    if not lacking:
        raise AlreadyInEffect(_("All nodes have the SSH key {key}.").format(key=key.fingerprint))
    return Plan(
        title=_("Authorize the SSH key {key}").format(key=key.label),
        cluster=cluster,
        steps=tuple(authorization_step(facts, node, key) for node in lacking),
        consequences=(_access_warning(facts, lacking, [key]),),
        undo_text=_("Revoke the key with “cluster replace-credentials --revoke”."),
        locked_resources=tuple(resource_path("node", node, "system") for node in lacking),
        icon="key-round",
    )


def authorization_step(facts: KeyFacts, node: str, key: AuthorizedKey) -> Step:
    user = facts.users[node]
    like = next(iter(facts.accepted(node, user)), None)
    title = _("Authorize the SSH key {key}").format(key=key.label)
    step = Step(title, node, authorization_command(key, in_file_of=like), driver="nodes", risk=Risk.CAUTION)
    description = _("The authorized keys of {user} on {node} include {key}").format(user=user, node=node, key=key.label)
    return step.with_postconditions(command_succeeds(description, is_authorized_command(key, in_file_of=like)))


def _access_warning(facts: KeyFacts, nodes: list[str], keys: Iterable[AuthorizedKey]) -> Consequence:
    accounts = summarize_names([f"{facts.users[node]}@{node}" for node in nodes])
    title = _("These SSH keys can then log in as {accounts}").format(accounts=accounts)
    return Consequence(Severity.WARN, title, _describe(keys))


def _describe(keys: Iterable[AuthorizedKey]) -> str:
    return join_sentences(*dict.fromkeys(f"{key.label}." for key in keys))
