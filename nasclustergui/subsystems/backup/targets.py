"""Parse and format the address of a repository."""

import re
from urllib.parse import SplitResult, urlsplit

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.backup.model import BackupTarget, TargetKind
from nasclustergui.subsystems.backup.texts import other_nas_advice

TARGET_EXAMPLES = {
    TargetKind.DISK: "disk:UUID/FOLDER",
    TargetKind.SFTP: "sftp://USER@HOST:22/FOLDER",
    TargetKind.S3: "s3:https://HOST/BUCKET/FOLDER",
    TargetKind.REST: "rest:https://HOST:8000/FOLDER",
}
_NAME = re.compile(r"[\w:][\w.:-]*", re.ASCII)
_SMB_ADDRESS = re.compile(r"//|(\w+:)?(\\\\|smb://|cifs://)", re.IGNORECASE)  # The form puts the kind in front.
_PATH = re.compile(r"[\w.+=/-]*", re.ASCII)


def parse_target(address: str, *, user: str = "", region: str = "") -> BackupTarget:
    """Parse an address like those of `TARGET_EXAMPLES`. `user` is a REST user or an S3 access key.

    The error never repeats the address, into which a password may have been typed.
    """
    prefix, _colon, rest = address.strip().partition(":")
    if _SMB_ADDRESS.match(address.strip()):
        raise InvalidInput(other_nas_advice(), field="target")
    kinds = [kind for kind in TargetKind if kind == prefix]
    try:
        target = _parse(TargetKind(prefix), rest, user=user.strip(), region=region.strip())
    except ValueError:
        forms = ", ".join(TARGET_EXAMPLES[kind] for kind in kinds or TargetKind)
        text = _("Enter the target as {forms}, without a password.").format(forms=forms)
        raise InvalidInput(text, field="target") from None
    if target.kind is TargetKind.S3 and not target.access_key:
        raise InvalidInput(_("Enter the access key."), field="target-user")
    return target


def _parse(kind: TargetKind, rest: str, *, user: str, region: str) -> BackupTarget:
    if kind is TargetKind.DISK:
        uuid, _slash, folder = rest.partition("/")
        return BackupTarget(kind, _checked_path(folder, is_required=True), uuid=_checked_name(uuid))
    url = urlsplit(rest)
    if url.password is not None or url.query or url.fragment or url.port == 0:
        raise ValueError
    host = _checked_name(url.hostname)
    path = _checked_path(url.path, is_required=kind is not TargetKind.REST)
    if kind is TargetKind.SFTP:
        return BackupTarget(kind, f"/{path}", host=host, port=url.port or 22, user=_checked_name(url.username))
    if kind is TargetKind.REST:
        return BackupTarget(kind, url=f"{_server(url)}/{path}", user=user)
    bucket, _slash, folder = path.partition("/")
    return BackupTarget(kind, folder, url=_server(url), bucket=bucket, region=region, access_key=user)


def _server(url: SplitResult) -> str:
    if url.scheme not in ("http", "https") or url.username is not None:
        raise ValueError
    return f"{url.scheme}://{url.netloc}"


def _checked_name(name: str | None) -> str:
    if name is None or not _NAME.fullmatch(name):
        raise ValueError
    return name


def _checked_path(path: str, *, is_required: bool) -> str:
    parts = [part for part in path.split("/") if part not in ("", ".")]
    if not _PATH.fullmatch(path) or ".." in parts or (is_required and not parts):
        raise ValueError
    return "/".join(parts)


def target_address(target: BackupTarget) -> str:
    """Return the address that `parse_target` accepts."""
    match target.kind:
        case TargetKind.DISK:
            return f"disk:{target.uuid}/{target.path}"
        case TargetKind.SFTP:
            host = f"[{target.host}]" if ":" in target.host else target.host
            return f"sftp://{target.user}@{host}:{target.port}{target.path}"
        case TargetKind.S3:
            return f"s3:{target.url}/{target.bucket}/{target.path}".rstrip("/")
        case TargetKind.REST:
            return f"rest:{target.url}"


def target_user(target: BackupTarget) -> str:
    """Return the `user` for `parse_target`."""
    return target.user if target.kind is TargetKind.REST else target.access_key
