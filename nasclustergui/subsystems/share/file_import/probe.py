"""Try the address and the credentials of a source before any plan."""

import json

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.core.secret import Secret
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.share.file_import.commands import import_directory
from nasclustergui.subsystems.share.file_import.model import ImportCredentials, ImportSpec
from nasclustergui.subsystems.share.file_import.texts import cause_error

_UNCHECKED = "unchecked"


class SourceRefused(NasError):
    """The source cannot be opened. `cause` is the import program's code for why."""

    def __init__(self, cause: str, detail: str) -> None:
        error = cause_error(cause, detail)
        super().__init__(str(error), hint=error.hint, details=detail)
        self.cause = cause


def probe_source(node: Node, spec: ImportSpec, credentials: ImportCredentials, job: Job) -> bool:
    """Return False if the node lacks the means to tell. Credentials that are not given are the stored ones.

    Raises SourceRefused or another NasError.
    """
    request = {
        "source": to_json_data(spec.source),
        "credentials": {name.value: secret.reveal() for name, secret in credentials.items()},
        "stored": f"{import_directory(spec.share)}/credentials",
    }
    command = Command(
        ("/usr/bin/python3", "-IBXutf8", "-c", resource_text("share_import", "probe_source.py")),
        timeout=60.0,
        stdin_secret=Secret(json.dumps(request)),
        include_in_recording=False,
        read_only=True,
    )
    result = run_checked(node, command, job)
    try:
        outcome = json.loads(result.stdout)
        cause, detail = outcome["cause"], outcome["detail"]
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(node.name, result) from error
    if cause and cause != _UNCHECKED:
        raise SourceRefused(cause, detail)
    return not cause
