"""Operating system error messages in the application's language rather than the system's."""

import errno

from nasclustergui.core.i18n import N_, _

ERRNO_MESSAGES = {
    errno.EACCES: N_("Permission denied"),
    errno.EADDRINUSE: N_("Address already in use"),
    errno.EADDRNOTAVAIL: N_("Cannot assign requested address"),
    errno.ECONNREFUSED: N_("Connection refused"),
    errno.ECONNRESET: N_("Connection reset by peer"),
    errno.EDQUOT: N_("Disk quota exceeded"),
    errno.EEXIST: N_("File exists"),
    errno.EFBIG: N_("File too large"),
    errno.EHOSTUNREACH: N_("No route to host"),
    errno.EIO: N_("Input/output error"),
    errno.EISDIR: N_("Is a directory"),
    errno.ELOOP: N_("Too many levels of symbolic links"),
    errno.EMFILE: N_("Too many open files"),
    errno.ENAMETOOLONG: N_("File name too long"),
    errno.ENETUNREACH: N_("Network is unreachable"),
    errno.ENOENT: N_("No such file or directory"),
    errno.ENOEXEC: N_("Exec format error"),
    errno.ENOSPC: N_("No space left on device"),
    errno.ENOTCONN: N_("Transport endpoint is not connected"),
    errno.ENOTDIR: N_("Not a directory"),
    errno.ENXIO: N_("No such device or address"),
    errno.EPERM: N_("Operation not permitted"),
    errno.EPIPE: N_("Broken pipe"),
    errno.EROFS: N_("Read-only file system"),
    errno.ESTALE: N_("Stale file handle"),
    errno.ETIMEDOUT: N_("Connection timed out"),
}


def os_error_text(error: OSError) -> str:
    """Return the translated message for the error, or the system's own message for an unlisted error number."""
    uses_errno = type(error).__module__ == "builtins"  # socket.gaierror and ssl.SSLError use their own error numbers.
    message = ERRNO_MESSAGES.get(error.errno or 0) if uses_errno else None
    return _(message) if message else error.strerror or str(error)
