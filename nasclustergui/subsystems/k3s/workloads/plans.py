"""Plan changes to workloads. `key` is the `ObjectRef.key` of the workload."""

import re
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition, verified_by_task_waiter
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.k3s.commands import DRIVER, kubectl_object_command, object_resource_path
from nasclustergui.subsystems.k3s.model import Container, K3sState, Kind, ObjectRef, Pod, Workload
from nasclustergui.subsystems.k3s.scheduling import (
    SchedulerSimulation,
    describe_host_path_risk,
    is_static_or_daemon_pod,
)
from nasclustergui.subsystems.k3s.workloads.checks import HasImage, HasReplicas, HasRevision
from nasclustergui.subsystems.k3s.workloads.model import (
    IMAGE_KINDS,
    MAX_REPLICAS,
    ON_DELETE_STRATEGY,
    ROLLOUT_KINDS,
    SCALABLE_KINDS,
    Revision,
    RolloutHistory,
)

_IMAGE = re.compile(r"[A-Za-z0-9\[]([\w.:/@\[\]-]{0,500}\w)?", re.ASCII)


@rebuildable_from_fresh_state
def plan_scale(state: K3sState, key: str, replicas: int, cluster: str) -> Plan:
    workload = require_workload(state, key, SCALABLE_KINDS)
    ref = workload.ref
    if not 0 <= replicas <= MAX_REPLICAS:
        raise InvalidInput(
            _("The number of replicas must be between 0 and {n}.").format(n=MAX_REPLICAS), field="replicas"
        )
    if replicas == workload.desired_count:
        text = _("{object} is already scaled to {n}.").format(object=ref.kind_and_name, n=replicas)
        raise AlreadyInEffect(text)
    consequences = list(_scaling_consequences(state, workload, replicas))
    risk = Risk.SAFE
    if replicas < workload.desired_count:
        risk = Risk.DESTRUCTIVE if workload.deletes_claims_when_scaled else Risk.CAUTION
    step = Step(
        title=_("Scale {object} to {n}").format(object=ref.kind_and_name, n=replicas),
        node=state.queried_server,
        command=kubectl_object_command(ref, "scale", f"--replicas={replicas}"),
        driver=DRIVER,
        risk=risk,
        postconditions=(_is_scaled_to(ref, replicas),),
    )
    if not workload.deletes_claims_when_scaled:  # Otherwise one of the two directions loses data.
        step = replace(
            step,
            undo_command=kubectl_object_command(ref, "scale", f"--replicas={workload.desired_count}"),
            undo_text=_("Can be undone"),
            undo_postconditions=(_is_scaled_to(ref, workload.desired_count),),
        )
    undo = _("Scale it back to {n}.").format(n=workload.desired_count)
    return _plan(workload, with_rollout_wait(step, ref), consequences, cluster=cluster, undo=undo, icon="scale")


@rebuildable_from_fresh_state
def plan_restart(state: K3sState, key: str, cluster: str) -> Plan:
    workload = require_workload(state, key, ROLLOUT_KINDS)
    if reason := _reason_pods_are_not_replaced(workload):
        raise InvalidInput(reason)
    step = Step(
        title=_("Restart {object}").format(object=workload.ref.kind_and_name),
        node=state.queried_server,
        command=kubectl_object_command(workload.ref, "rollout restart"),
        driver=DRIVER,
        risk=Risk.CAUTION,
    )
    return _replacement_plan(state, workload, step, cluster=cluster, undo="", icon="rotate-cw")


@rebuildable_from_fresh_state
def plan_set_image(state: K3sState, key: str, container_name: str, image: str, cluster: str) -> Plan:
    """Change the image of a container, whose name may be empty if there is only one."""
    workload = require_workload(state, key, IMAGE_KINDS)
    ref = workload.ref
    container = _find_container(workload, container_name)
    if not _IMAGE.fullmatch(image):
        raise InvalidInput(_("Enter an image such as registry.example.org/web:1.2."), field="image")
    if image == container.image:
        raise AlreadyInEffect(
            _("Container {name} already has the image {image}.").format(name=container.name, image=image)
        )
    step = Step(
        title=_("Update {object} to {image}").format(object=ref.kind_and_name, image=image),
        node=state.queried_server,
        command=kubectl_object_command(ref, "set image", f"{container.name}={image}"),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_command=kubectl_object_command(ref, "set image", f"{container.name}={container.image}"),
        undo_text=_("Can be undone"),
        postconditions=(_has_image(ref, container.name, image),),
        undo_postconditions=(_has_image(ref, container.name, container.image),),
    )
    undo = _("Change the image back to {image}.").format(image=container.image)
    return _replacement_plan(state, workload, step, cluster=cluster, undo=undo, icon="tag")


@rebuildable_from_fresh_state
def plan_rollback(state: K3sState, history: RolloutHistory, number: int, cluster: str) -> Plan:
    """Restore the pod template of a revision, or of the previous one if `number` is 0."""
    workload = require_workload(state, history.workload.key, ROLLOUT_KINDS)
    ref = workload.ref
    if workload.paused:
        raise InvalidInput(_reason_pods_are_not_replaced(workload))
    revision = _find_revision(history, number)
    description = _("The template of revision {n} is the current one").format(n=revision.number)
    step = Step(
        title=_("Roll back {object} to revision {n}").format(object=ref.kind_and_name, n=revision.number),
        node=state.queried_server,
        command=kubectl_object_command(ref, "rollout undo", f"--to-revision={revision.number}"),
        driver=DRIVER,
        risk=Risk.CAUTION,
        postconditions=(HasRevision(ref, revision.name).as_postcondition(description),),
    )
    undo = _("Roll back to revision {n}.").format(n=history.revisions[0].number)
    plan = _replacement_plan(state, workload, step, cluster=cluster, undo=undo, icon="undo-2")
    title = _("Images after the rollback: {images}").format(images=", ".join(revision.images))
    scope = Consequence(Severity.INFO, title, _("Replicas, config maps, secrets and volumes are not rolled back."))
    return replace(plan, consequences=(*plan.consequences, scope))


def with_rollout_wait(step: Step, ref: ObjectRef) -> Step:
    """Make the step wait for the workload's pods."""
    description = _("The pods of {object} are ready, and updated as its strategy requires")
    step = replace(step, background_task="rollout", driver_args={"object": ref.key})
    return step.with_postconditions(verified_by_task_waiter(description.format(object=ref.kind_and_name)))


def require_workload(state: K3sState, key: str, kinds: Collection[Kind]) -> Workload:
    workload = state.require_object(key)
    if not isinstance(workload, Workload) or workload.kind not in kinds:
        raise InvalidInput(_("This command does not apply to the kind “{kind}”.").format(kind=workload.kind))
    if workload.terminating:
        raise InvalidInput(_("{object} is being deleted.").format(object=workload.ref.kind_and_name))
    return workload


def _find_container(workload: Workload, name: str) -> Container:
    if name:
        matches = [container for container in workload.containers if container.name == name]
    else:
        matches = [container for container in workload.containers if not container.is_init]
    if len(matches) != 1:
        names = ", ".join(container.name for container in workload.containers)
        raise InvalidInput(_("Name one of these containers: {names}.").format(names=names), field="container")
    return matches[0]


def _find_revision(history: RolloutHistory, number: int) -> Revision:
    names = {"object": history.workload.kind_and_name, "n": number}
    if not number:
        if len(history.revisions) < 2:
            raise InvalidInput(_("{object} has no earlier revision.").format(**names))
        return history.revisions[1]
    revision = next((each for each in history.revisions if number in (each.number, *each.earlier_numbers)), None)
    if revision is None:
        raise NotFound(_("{object} has no revision {n}.").format(**names))
    if revision is history.revisions[0]:
        raise AlreadyInEffect(_("{object} already has the template of revision {n}.").format(**names))
    return revision


def _is_scaled_to(ref: ObjectRef, replicas: int) -> Postcondition:
    description = _("{object} is scaled to {n}").format(object=ref.kind_and_name, n=replicas)
    return HasReplicas(ref, replicas).as_postcondition(description)


def _has_image(ref: ObjectRef, container: str, image: str) -> Postcondition:
    description = _("Container {name} has the image {image}").format(name=container, image=image)
    return HasImage(ref, container, image).as_postcondition(description)


def _reason_pods_are_not_replaced(workload: Workload) -> str:
    """Return why a new template does not replace the running pods, or ""."""
    if workload.kind == Kind.CRON_JOB:
        return _("The change applies from the next job on.")
    if workload.paused:
        return _("The deployment is paused. Resume it with “kubectl rollout resume”.")
    if workload.update_strategy == ON_DELETE_STRATEGY:
        return _("With the update strategy OnDelete, a pod is replaced only when you delete it.")
    return ""


def _replacement_plan(state: K3sState, workload: Workload, step: Step, *, cluster: str, undo: str, icon: str) -> Plan:
    if reason := _reason_pods_are_not_replaced(workload):
        consequences = [Consequence(Severity.INFO, _("Running pods are not replaced"), reason)]
    else:
        step = with_rollout_wait(step, workload.ref)
        consequences = [*_empty_dir_warning(state, workload), _availability(workload)]
        consequences += host_path_warning(state, state.pods_of(workload))
    return _plan(workload, step, consequences, cluster=cluster, undo=undo, icon=icon)


def _availability(workload: Workload) -> Consequence:
    if workload.update_strategy == "Recreate" or (workload.desired_count == 1 and workload.kind != Kind.DEPLOYMENT):
        return Consequence(
            Severity.WARN,
            _("The workload is unavailable during the rollout"),
            _("The old pods stop before new ones start."),
        )
    text = _("If the new pods do not become ready, the remaining old ones keep running.")
    return Consequence(Severity.INFO, _("The pods are replaced gradually"), text)


def _empty_dir_warning(state: K3sState, workload: Workload) -> Iterator[Consequence]:
    if names := sorted({name for pod in state.pods_of(workload) for name in pod.empty_dirs_with_data}):
        yield Consequence(Severity.WARN, _("Pods that stop lose their emptyDir data"), ", ".join(names))


def host_path_warning(state: K3sState, replaced: Iterable[Pod]) -> Iterator[Consequence]:
    for pod in replaced:
        if pod.owner is None or pod.is_finished or is_static_or_daemon_pod(pod):
            continue
        risk = describe_host_path_risk(state, pod)
        if risk and not SchedulerSimulation(state, offline_nodes=[pod.node_name]).unschedulable_reason(pod):
            yield Consequence(Severity.WARN, _("A new pod may start on another node"), risk)
            return


def _scaling_consequences(state: K3sState, workload: Workload, replicas: int) -> Iterator[Consequence]:
    difference = abs(replicas - workload.desired_count)
    if replicas > workload.desired_count:
        title = ngettext("{n} pod is started", "{n} pods are started", difference)
    else:
        title = ngettext("{n} pod is stopped", "{n} pods are stopped", difference)
        if workload.deletes_claims_when_scaled:
            yield claim_deletion_warning()
        if not replicas:
            yield Consequence(Severity.WARN, _("The workload is unavailable until you scale it up again"))
        yield from _empty_dir_warning(state, workload)
    yield Consequence(Severity.INFO, title.format(n=difference))


def claim_deletion_warning() -> Consequence:
    text = _("The stateful set's retention policy deletes the claims. Their data may be lost.")
    return Consequence(Severity.CRITICAL, _("The volume claims of the stopped pods are deleted"), text)


def _plan(
    workload: Workload, step: Step, consequences: Iterable[Consequence], *, cluster: str, undo: str, icon: str
) -> Plan:
    listed = list(consequences)
    if workload.owner is not None:
        title = _("{owner} controls the workload and may revert the change").format(owner=workload.owner.kind_and_name)
        listed.append(Consequence(Severity.WARN, title))
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=sort_by_severity(listed),
        undo_text=undo,
        confirmation_name=workload.name,
        locked_resources=(object_resource_path(workload.ref),),
        cancel_effect_text=_("Cancelling restores the previous setting.")
        if step.undo_command
        else _("Even if you cancel, Kubernetes continues the rollout."),
        icon=icon,
    )
