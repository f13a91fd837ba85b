"""Compare a Compose file with the running stack. No I/O."""

from collections.abc import Iterable
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.docker.compose.definitions import DefinitionMatch, compare_definitions
from nasclustergui.subsystems.docker.compose.read import IMAGE_LABEL, ComposeStack
from nasclustergui.subsystems.docker.model import STACK_LABEL, DockerState, ServiceSpec
from nasclustergui.subsystems.docker.spec import SettingChange, differences


class StackChange(NamedTuple):
    """A change to a service, or to a network, volume, secret or config (named like "secret shop_key").

    `service` is the name in either case. `kind` is "new", "changed", "gone" (no longer in the file) or "same".
    """

    service: str
    kind: str
    differences: tuple[SettingChange, ...] = ()


def compare_stack(state: DockerState, stack: ComposeStack) -> tuple[StackChange, ...]:
    """Return the changes to all services, followed by the other objects that differ."""
    changes = compare_services(state, stack.name, stack.services)
    for definition in compare_definitions(state, stack.merged_config):
        name = f"{definition.kind} {definition.name}"
        if definition.differences:
            changes.append(StackChange(name, "changed", definition.differences))
        elif definition.match is DefinitionMatch.MISSING and "data" in definition.entry:
            # only secrets and configs have "data"; networks and volumes are created along with their services
            changes.append(StackChange(name, "new"))
    return tuple(changes)


def incomparable_secrets(state: DockerState, stack: ComposeStack) -> list[str]:
    """Return the names of the secrets whose content only Docker can compare with the file."""
    return [
        definition.name
        for definition in compare_definitions(state, stack.merged_config)
        if definition.match is DefinitionMatch.UNKNOWN
    ]


def compare_services(state: DockerState, stack: str, desired: Iterable[ServiceSpec]) -> list[StackChange]:
    running = {service.name: service.spec for service in state.stacks.get(stack, ())}
    changes = []
    for spec in desired:
        actual = running.pop(spec.name, None)
        if actual is None:
            empty = ServiceSpec.from_settings({"name": [spec.name], "label": [f"{STACK_LABEL}={stack}"]})
            changes.append(StackChange(spec.name, "new", service_differences(empty, spec)))
        elif spec.digest and actual.image == spec.image and actual.digest != spec.digest:
            digests = SettingChange(_("Image digest"), actual.digest, spec.digest)
            changes.append(
                StackChange(spec.name, "changed", (digests, *differences(*map(_without_image_label, (actual, spec)))))
            )
        elif actual == spec:
            changes.append(StackChange(spec.name, "same"))
        else:
            changes.append(StackChange(spec.name, "changed", service_differences(actual, spec)))
    return changes + [StackChange(name, "gone") for name in running]


def service_differences(old: ServiceSpec, new: ServiceSpec) -> tuple[SettingChange, ...]:
    """Return the differences. The label that repeats the image name is reported only if nothing else differs."""
    return differences(_without_image_label(old), _without_image_label(new)) or differences(old, new)


def _without_image_label(spec: ServiceSpec) -> ServiceSpec:
    return spec.with_setting("label", *(label for label in spec["label"] if not label.startswith(IMAGE_LABEL)))
