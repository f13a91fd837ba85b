"""Parsers for the option catalogue and the version."""

import re
from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    plain_text_or_raise,
    translate_parse_errors,
    unexpected_output_error,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import find_all, optional_text, required_text


@dataclass(frozen=True)
class OptionHelp:
    """An entry of the option catalogue, with the description from GlusterFS."""

    name: str
    default: str
    description: str


def parse_option_help(response: GlusterResponse) -> tuple[OptionHelp, ...]:
    """Parse `volume set help-xml`."""
    root = xml_or_raise(response, root="options")
    with translate_parse_errors(response):
        return tuple(
            OptionHelp(
                required_text(option, "name"),
                optional_text(option, "defaultValue"),
                optional_text(option, "description"),
            )
            for option in find_all(root, "option")
        )


def parse_version(response: GlusterResponse) -> str:
    """Parse `gluster --version` into a version such as "10.3"."""
    output = plain_text_or_raise(response)
    match = re.match(r"\s*glusterfs (\S+)", output)
    if not match:
        raise unexpected_output_error(response, _("it contains no version"))
    return match[1]
