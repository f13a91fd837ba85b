"""Verify the copies of a file on their nodes, and decide whether a corrupted one can be healed."""

from collections.abc import Sequence

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.bitrot.model import CopyIntegrity, FileCopy
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeType
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

READ_TIMEOUT = 1800.0  # seconds; the entire file is read

INSPECT_SCRIPT = load_script("gluster", "bitrot_inspect_copy.sh")


def parse_copy(brick: str, result: Result) -> FileCopy:
    """Parse the output of `INSPECT_SCRIPT`. Raises UnexpectedOutput if it is incomplete."""
    fields = result.stdout.split()
    if result.status == 0 and fields == ["missing"]:
        return FileCopy(brick, CopyIntegrity.MISSING)
    if result.status or len(fields) != 4 or fields[0] not in ("marked", "plain") or not fields[1].isdigit():
        text = _("{brick}: cannot read the copy").format(brick=brick)
        raise UnexpectedOutput(text, details=result.stdout + result.stderr)
    mark, size, checksum, signature = fields
    signed = parse_signature(signature)
    integrity = CopyIntegrity.UNSIGNED
    if mark == "marked" or (signed and signed != checksum):
        integrity = CopyIntegrity.CORRUPT
    elif signed:
        integrity = CopyIntegrity.VERIFIED
    return FileCopy(brick=brick, integrity=integrity, size=int(size), checksum=checksum, signed_checksum=signed)


def parse_signature(signature: str) -> str:
    """Extract the SHA-256 from `trusted.bit-rot.signature`: one byte type, eight bytes version, then the hash
    (as of GlusterFS 10.3).
    """
    return signature[18:] if len(signature) == 2 * (1 + 8 + 32) and signature.startswith("01") else ""


def read_copies(pool: Pool, volume: Volume, brick: str, gfid: str, job: Job) -> tuple[FileCopy, ...]:
    """Inspect the file on all bricks of the set in parallel, in brick order.

    Arbiters hold no content and are skipped.
    """
    data_bricks = [other for other in volume.brick_set_of(brick) if not other.arbiter]

    def inspect_copy(member: Brick) -> FileCopy:
        command = shell(INSPECT_SCRIPT, member.path, gfid, timeout=READ_TIMEOUT)
        return parse_copy(member.name, pool.run_on_node(member.node, command, job))

    copies, errors = query_in_parallel([brick for brick in data_bricks if brick.node], inspect_copy)
    not_in_profile = _("its node is not in the profile")
    return tuple(
        copies.get(brick) or FileCopy(brick.name, CopyIntegrity.UNKNOWN, error=errors.get(brick, not_in_profile))
        for brick in data_bricks
    )


def heal_blocking_reason(volume: Volume, brick: str, copies: Sequence[FileCopy]) -> str:
    """Return why the copy on this brick must not be removed, or "" if it can be healed from the other copies."""
    corrupted_copy = next((copy for copy in copies if copy.brick == brick), None)
    others = [copy for copy in copies if copy.brick != brick]
    if corrupted_copy is None or corrupted_copy.integrity is not CopyIntegrity.CORRUPT:
        return _("The copy on {brick} is not marked as corrupted.").format(brick=brick)
    if volume.type is VolumeType.DISTRIBUTE or not others:
        return _("This is the only copy: the volume has no redundancy. Restore the file from a backup.")
    if unknown := [copy.brick for copy in others if copy.integrity is CopyIntegrity.UNKNOWN]:
        return _("Some copies cannot be checked: {bricks}.").format(bricks=", ".join(unknown))
    if volume.disperse:
        needed = volume.disperse - volume.redundancy
        good_count = sum(copy.integrity is CopyIntegrity.VERIFIED for copy in others)
        text = _(
            "Only {good} other fragments of the file are verified as good; {needed} are needed to rebuild this one."
        )
        return "" if good_count >= needed else text.format(good=good_count, needed=needed)
    corrupted_bricks = [copy.brick for copy in others if copy.integrity is CopyIntegrity.CORRUPT]
    usable = [copy for copy in others if copy.integrity in (CopyIntegrity.VERIFIED, CopyIntegrity.UNSIGNED)]
    if not usable:
        return _("No other copy is good: {bricks}.").format(bricks=", ".join(corrupted_bricks) or _("none exists"))
    if len({copy.checksum for copy in usable}) > 1:
        text = _("The other copies differ from each other, so gluster could heal from the wrong one ({copies}).")
        return text.format(copies="; ".join(f"{copy.brick}: {integrity_text(copy)}" for copy in usable))
    # A copy is trusted if it matches the corrupted copy's signature, is signed, or agrees with a second copy.
    if usable[0].checksum == corrupted_copy.signed_checksum:
        return ""
    if {copy.brick for copy in usable} <= {suspect.name for suspect in volume.suspect_bricks}:
        text = _("{brick} may hold the only good copy of some files: other bricks of its set are suspect.")
        return text.format(brick=brick)
    if len(usable) > 1 or usable[0].integrity is CopyIntegrity.VERIFIED:
        return ""
    return _("The other copy cannot be verified: it was never signed, and there is no second copy that matches it.")


def integrity_text(copy: FileCopy) -> str:
    return {
        CopyIntegrity.VERIFIED: _("good, matches its signature"),
        CopyIntegrity.UNSIGNED: _("not signed"),
        CopyIntegrity.CORRUPT: _("corrupted"),
        CopyIntegrity.MISSING: _("missing"),
        CopyIntegrity.UNKNOWN: _("unknown"),
    }[copy.integrity]
