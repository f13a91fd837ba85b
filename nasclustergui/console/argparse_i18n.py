"""Translates argparse's built-in messages with the application's catalog."""

import argparse

from nasclustergui.core.i18n import N_, _, ngettext

ARGPARSE_MESSAGES = (
    N_("usage: "),
    N_("options"),
    N_("positional arguments"),
    N_("show this help message and exit"),
    N_("%(prog)s: error: %(message)s\n"),
    N_("argument %(argument_name)s: %(message)s"),
    N_("expected one argument"),
    N_("expected at most one argument"),
    N_("expected at least one argument"),
    N_("ignored explicit argument %r"),
    N_("invalid %(type)s value: %(value)r"),
    N_("invalid choice: %(value)r (choose from %(choices)s)"),
    N_("not allowed with argument %s"),
    N_("one of the arguments %s is required"),
    N_("the following arguments are required: %s"),
    N_("unrecognized arguments: %s"),
)


def install_translations() -> None:
    """Make argparse use the application's active language for all its messages."""
    vars(argparse).update(_=_translate, ngettext=ngettext)


def _translate(message: str | None) -> str | None:
    """Translate a message. argparse also passes None for a missing description."""
    return _(message) if message else message
