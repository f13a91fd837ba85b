"""List RBD images. `rbd` talks to the OSDs, so it can hang while the monitors still answer."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from nasclustergui.core.command import Result, check_result
from nasclustergui.core.errors import CommandFailed, CommandTimeout, NasError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.units import format_duration
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.model import CephState, ImageSnapshot, Pool, RbdImage, TrashedImage
from nasclustergui.subsystems.ceph.parse import parse_document, parse_documents, translate_parse_errors

RBD_TIMEOUT = 15.0  # Seconds
SECONDS_PER_IMAGE = 0.05  # The additional time for a listing that opens each image
USAGE_TIMEOUT = 300.0  # Seconds. Without the fast-diff feature, every object of the image is examined.
MAX_DATA_POOL_QUERIES = 20  # Per listing, because each image needs its own `rbd info`


@dataclass(frozen=True)
class ImageListing:
    """The images of all pools. `errors` says, by pool, why its entries are from an earlier listing."""

    images: tuple[RbdImage, ...] = ()
    trash: tuple[TrashedImage, ...] = ()
    errors: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class RbdReader:
    """Runs read-only `rbd` commands on one node."""

    node: Node
    profile: CephProfile
    job: Job

    def query(self, *arguments: str, timeout: float | None = None) -> Any:
        return parse_document(self._run(arguments, timeout or RBD_TIMEOUT, check=True).stdout)

    def used_bytes(self, spec: str) -> int:
        """Return the space that an image and its snapshots occupy, without replicas."""
        usage = self.query("du", "--", spec, timeout=USAGE_TIMEOUT)
        with translate_parse_errors():
            return sum(int(entry["used_size"]) for entry in usage["images"])

    def list_all(self, state: CephState, previous: ImageListing) -> ImageListing:
        images: list[RbdImage] = []
        trash: list[TrashedImage] = []
        errors = {}
        # In parallel, so that several hung pools cost only one timeout.
        tasks = {pool.name: partial(self._list_pool, state, pool) for pool in state.pools if pool.can_hold_images}
        for name, result in gather_outcomes(tasks, self.job).items():
            if isinstance(result, NasError):
                errors[name] = str(result)
                result = previous
            images += [image for image in result.images if image.pool == name]
            trash += [image for image in result.trash if image.pool == name]
        listing = ImageListing(tuple(images), tuple(trash), errors)
        if sum("rbd" in pool.applications for pool in state.pools) > 1:
            return self._with_data_pools(state, listing, previous)
        return listing

    def _list_pool(self, state: CephState, pool: Pool, _job: Job) -> ImageListing:
        _require_available(state, pool)
        images = self._list_images(pool.name)
        trash = parse_trash(pool.name, self.query("trash", "ls", "--long", f"--pool={pool.name}"))
        return ImageListing(tuple(images), tuple(trash))

    def _with_data_pools(self, state: CephState, listing: ImageListing, previous: ImageListing) -> ImageListing:
        """Add the data pools, largest images first. An image's data pool is read again only if it was renamed."""
        valid_names = {"", *(pool.name for pool in state.pools)}
        known = {(image.spec, image.id): image.data_pool for image in previous.images if image.data_pool in valid_names}
        readable = (image for image in listing.images if not image.error and image.pool not in listing.errors)
        unread = [image for image in readable if (image.spec, image.id) not in known]
        unread.sort(key=lambda image: image.size or 0, reverse=True)
        with suppress(NasError):  # If rbd does not respond, the next listing tries again.
            for image in unread[:MAX_DATA_POOL_QUERIES]:
                with suppress(CommandFailed), translate_parse_errors():  # The image may have been deleted.
                    known[image.spec, image.id] = self.query("info", "--", image.spec).get("data_pool", "")
        images = (replace(image, data_pool=known.get((image.spec, image.id))) for image in listing.images)
        return replace(listing, images=tuple(images))

    def _list_images(self, pool: str) -> list[RbdImage]:
        names = self.query("ls", f"--pool={pool}")
        if not names:
            return []
        timeout = RBD_TIMEOUT + SECONDS_PER_IMAGE * len(names)
        return parse_images(pool, names, self._run(("ls", "--long", f"--pool={pool}"), timeout, check=False))

    def _run(self, arguments: Sequence[str], timeout: float, *, check: bool) -> Result:
        split = arguments.index("--") if "--" in arguments else len(arguments)
        with_format = (*arguments[:split], *commands.JSON_FORMAT, *arguments[split:])
        is_usage = arguments[0] == "du"  # The listings are recorded as part of the state.
        command = replace(commands.rbd(self.profile, *with_format, timeout=timeout), include_in_recording=is_usage)
        try:
            result = self.node.run(command, self.job)
        except CommandTimeout as error:
            text = _("rbd on {node} did not respond within {time}.").format(
                node=self.node.name, time=format_duration(timeout)
            )
            raise ServiceDown(text, hint=_("Check Ceph's health."), details=str(command)) from error
        return check_result(self.node.name, command, result) if check else result


def _require_available(state: CephState, pool: Pool) -> None:
    """Refuse at once where `rbd` is likely to hang."""
    if is_blocked(state, pool) or pool.name in state.unresponsive_pools:
        raise ServiceDown(_("I/O to the pool is blocked."))


def parse_images(pool: str, names: Sequence[str], long_listing: Result) -> list[RbdImage]:
    """Combine `rbd ls` with `rbd ls --long`, which leaves out the images that it cannot open."""
    images: dict[str, RbdImage] = {}
    with translate_parse_errors():
        for entry in next(iter(parse_documents(long_listing.stdout)), ()):
            name = entry["image"]
            if "snapshot" in entry:
                snapshot = ImageSnapshot(entry["snapshot"], int(entry["size"]), protected=entry["protected"] == "true")
                images[name] = replace(images[name], snapshots=(*images[name].snapshots, snapshot))
                continue
            images[name] = RbdImage(
                pool=pool,
                name=name,
                id=entry.get("id", ""),
                size=int(entry["size"]),
                parent="{pool}/{image}@{snapshot}".format_map(entry["parent"]) if "parent" in entry else "",
                is_locked="lock_type" in entry,
            )
        # If rbd printed no error, a missing image was merely deleted between the two listings.
        if long_listing.status or long_listing.stderr:
            for name in set(names) - set(images):
                messages = (line for line in long_listing.stderr.splitlines() if f" {name}: " in line)
                images[name] = RbdImage(pool, name, error=next(messages, _("The image cannot be opened.")))
        return [images[name] for name in sorted(images)]


def parse_trash(pool: str, entries: Sequence[Any]) -> list[TrashedImage]:
    with translate_parse_errors():
        return [TrashedImage(pool, entry["name"], entry["id"], entry.get("deleted_at", "")) for entry in entries]
