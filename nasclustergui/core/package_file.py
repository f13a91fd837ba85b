"""A package file that the administrator supplies instead of a repository."""

import re
from pathlib import Path
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _


class PackageFile(NamedTuple):
    """A Debian package on the nodes or, with `upload`, on this workstation. Without a path, the repository is used."""

    path: str = ""
    sha256: str = ""
    upload: bool = False

    def validate(self, package: str) -> None:
        """Raise InvalidInput for the field "PACKAGE-file" or "PACKAGE-sha256"."""
        is_absolute = self.upload or self.path.startswith("/")
        if (self.path or self.sha256) and not (self.path and is_absolute and self.path.isprintable()):
            raise InvalidInput(_("Enter the absolute path of the package file."), field=f"{package}-file")
        if self.path and not re.fullmatch("[0-9a-fA-F]{64}", self.sha256):
            text = _("Enter the file's SHA-256 checksum (64 hexadecimal digits).")
            raise InvalidInput(text, field=f"{package}-sha256")

    def with_options(self, path: str | None, sha256: str | None, *, upload: bool) -> PackageFile:
        """Return the file with those command-line options applied that were given."""
        if not path:
            return self._replace(sha256=sha256 or self.sha256)
        return PackageFile(str(Path(path).absolute()) if upload else path, sha256 or self.sha256, upload)
