"""Plan the application of manifests from their dry run."""

import hashlib
from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import verified_by_task_waiter
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.k3s.commands import DRIVER, kubectl_command, kubectl_object_command, object_resource_path
from nasclustergui.subsystems.k3s.manifests.model import (
    FIELD_MANAGER,
    ApplyPreview,
    ChangeKind,
    InvalidManifests,
    ObjectChange,
    encode_object,
)
from nasclustergui.subsystems.k3s.redaction import mask_secret_values
from nasclustergui.subsystems.k3s.workloads.model import ROLLOUT_KINDS
from nasclustergui.subsystems.k3s.workloads.plans import claim_deletion_warning, with_rollout_wait

FORCE_CONFLICTS = "--force-conflicts"
MAX_SHOWN_BYTES = 2**16


@rebuildable_from_fresh_state
def plan_apply(preview: ApplyPreview, cluster: str) -> Plan:
    """Apply the objects that differ, then wait for their rollouts."""
    changes = preview.changes
    if not changes:
        raise AlreadyInEffect(no_changes_text(preview))
    conflicts = [conflict for change in changes for conflict in change.conflicts]
    if conflicts and not preview.request.force_conflicts:
        hint = _("Remove the field from the manifest, or force conflicts to overwrite it.")
        raise InvalidManifests(conflicts, hint=hint)
    steps = [_apply_step(change, preview.server) for change in changes]
    for change in changes:
        if change.manifest.body["apiVersion"] == "apps/v1" and change.ref.kind in ROLLOUT_KINDS:
            title = _("Wait for {object}").format(object=change.ref.kind_and_name)
            steps.append(
                with_rollout_wait(
                    Step(title, preview.server, kubectl_object_command(change.ref, "get"), DRIVER), change.ref
                )
            )
    return Plan(
        title=ngettext("Apply {n} object", "Apply {n} objects", len(changes)).format(n=len(changes)),
        cluster=cluster,
        steps=tuple(steps),
        consequences=(*_warnings(preview), *_summary(changes)),
        undo_text=_("Apply the earlier manifests, and delete the new objects."),
        cancel_effect_text=_(
            "If you cancel, objects that were already applied stay. Apply the manifests again to continue."
        ),
        locked_resources=tuple(object_resource_path(change.ref) for change in changes),
        icon="file-diff",
    )


def no_changes_text(preview: ApplyPreview) -> str:
    notes = (f"{note.title}. {note.text}" for note in _kubectl_warning(preview))
    return join_sentences(_("Applying the manifests would change nothing."), *notes)


def _apply_step(change: ObjectChange, server: str) -> Step:
    body = change.manifest.body
    content = encode_object(body)
    options = ["--server-side", f"--field-manager={FIELD_MANAGER}", "--filename=-"]
    if change.conflicts:
        options.append(FORCE_CONFLICTS)
    # If the diff has changed by the time that the plan runs, it must be confirmed again.
    args = {"diff": hashlib.sha256("\n".join(change.diff).encode()).hexdigest()[:12]}
    if len(content) <= MAX_SHOWN_BYTES and mask_secret_values(body) == body:
        args.update(SHOW_STDIN)
    is_new = change.kind is ChangeKind.CREATE
    risk = Risk.SAFE if is_new else Risk.CAUTION
    label = change.ref.kind_and_name
    return Step(
        title=(_("Create {object}") if is_new else _("Update {object}")).format(object=label),
        node=server,
        command=kubectl_command("apply", *options, stdin=content),
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE if change.deletes_claims else risk,
        background_task="applied",
        driver_args=args,
        postconditions=(verified_by_task_waiter(_("Applying the object again would change nothing")),),
        file_change=None if is_new else change.yaml_change,
    )


def _warnings(preview: ApplyPreview) -> Iterator[Consequence]:
    if any(change.deletes_claims for change in preview.changes):
        yield claim_deletion_warning()
    for service, count in preview.cut_off_services:
        title = _("{service} loses all its pods").format(service=service.kind_and_name)
        text = ngettext(
            "It selects {n} ready pod now, and none afterwards.",
            "It selects {n} ready pods now, and none afterwards.",
            count,
        )
        yield Consequence(Severity.WARN, title, text.format(n=count))
    for change in preview.changes:
        label = change.ref.kind_and_name
        if change.conflicts:
            title = _("Changes that others made to {object} are overwritten").format(object=label)
            yield Consequence(Severity.WARN, title, " ".join(conflict.text for conflict in change.conflicts))
        if change.claimed_ports:
            title = _("{object} may take these ports of the nodes: {ports}")
            title = title.format(object=label, ports=", ".join(map(str, change.claimed_ports)))
            text = _("Host ports and ServiceLB take the clients of any program on the same port, such as HAProxy.")
            yield Consequence(Severity.WARN, title, text)
        if change.warnings:
            title = _("Kubernetes warns about {object}").format(object=label)
            yield Consequence(Severity.WARN, title, "\n".join(change.warnings))
    yield from _kubectl_warning(preview)


def _kubectl_warning(preview: ApplyPreview) -> Iterator[Consequence]:
    if names := [change.ref.kind_and_name for change in preview.objects if change.also_managed_by_kubectl]:
        title = _("Also managed with “kubectl apply”: {objects}").format(objects=summarize_names(names))
        yield Consequence(Severity.WARN, title, _("Fields that kubectl set stay, even if the manifest omits them."))


def _summary(changes: Sequence[ObjectChange]) -> Iterator[Consequence]:
    if created := [change.ref.kind_and_name for change in changes if change.kind is ChangeKind.CREATE]:
        title = ngettext("{n} object is created", "{n} objects are created", len(created)).format(n=len(created))
        yield Consequence(Severity.INFO, title, summarize_names(created))
    for change in changes:
        if change.kind is ChangeKind.UPDATE:
            title = _("{object} is changed").format(object=change.ref.kind_and_name)
            yield Consequence(Severity.INFO, title, "\n".join(change.diff), is_diff_excerpt=True)
    if unchecked := [change.ref.kind_and_name for change in changes if change.depends_on_uncreated_object]:
        title = _("Not fully checked: {objects}").format(objects=summarize_names(unchecked))
        yield Consequence(
            Severity.INFO, title, _("These objects need a namespace or another object that this plan creates.")
        )
