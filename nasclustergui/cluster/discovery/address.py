"""Parse the address of a node in the forms in which people type and paste it."""

import getopt
import re
import shlex
import unicodedata
from dataclasses import replace

from nasclustergui.cluster.discovery.crawl import unused_node_name
from nasclustergui.core import profile_validation
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeProfile
from nasclustergui.remote.ssh.route import parse_destination

FIELD = "address"
_SSH_COMMAND = re.compile(r"(?:[$#] *)?ssh (?P<arguments>.+)")
_SSH_URL = re.compile(r"(?:ssh|sftp)://(?P<destination>(?:.*@)?[^/]*)(?:/.*)?", re.IGNORECASE)
_SSH_OPTIONS = "46AaCqTtvXxYi:J:l:p:"


def parse_address(text: str) -> NodeProfile:
    """Parse "user@host:port", an ssh:// URL or an `ssh` command line. Only the host is required.

    Raises InvalidInput. The user, the key and the jump host are left to the validation of the profile.
    """
    visible = "".join(character for character in text if unicodedata.category(character) != "Cf")
    line = " ".join(visible.split())
    if command := _SSH_COMMAND.fullmatch(line):
        return _parse_ssh_arguments(command["arguments"])
    return _parse_destination(re.sub(r" ?([@:]) ?", r"\1", line))


def _parse_ssh_arguments(arguments: str) -> NodeProfile:
    lexer = shlex.shlex(arguments, posix=True)
    lexer.whitespace_split = True
    lexer.escape = ""  # Backslashes are part of Windows paths and of domain users.
    try:
        options, destinations = getopt.gnu_getopt(list(lexer), _SSH_OPTIONS)
        (destination,) = destinations
    except (getopt.GetoptError, ValueError) as error:
        message = _("An ssh command can have one host and the options -i, -J, -l and -p.")
        raise InvalidInput(message, field=FIELD, hint=_("Put other options into ~/.ssh/config.")) from error
    node = _parse_destination(destination)
    values = dict(options)
    return replace(
        node,
        user=values.get("-l", node.user),
        port=_parse_port(values["-p"]) if "-p" in values else node.port,
        jump=values.get("-J", ""),
        identity_files=tuple(value for option, value in options if option == "-i"),
    )


def _parse_destination(text: str) -> NodeProfile:
    if url := _SSH_URL.fullmatch(text):
        text = url["destination"]
    login, _at, host_and_port = text.rpartition("@")
    if ":" in login and "://" not in login:  # The message must not repeat the password.
        hint = _("Enter it under Password instead.")
        raise InvalidInput(_("The address must not contain a password."), field=FIELD, hint=hint)
    if "://" in text:
        hint = _("Use an IP address, a host name or an alias from your SSH configuration.")
        raise InvalidInput(_("This is not an SSH address."), field=FIELD, hint=hint)
    node = parse_destination(text)
    with_port = re.fullmatch(r"(?:\[.*\]|[^:]*):(?P<port>[^:]*)", host_and_port)
    port = _parse_port(with_port["port"]) if with_port else 0
    for problem in profile_validation.host_errors(node.host, FIELD):
        raise problem
    return replace(node, name=unused_node_name(node.host, ()), port=port)


def _parse_port(text: str) -> int:
    if not re.fullmatch(r"[0-9]{1,5}", text) or not 0 < int(text) < 65536:
        raise InvalidInput(_("Use a port from 1 to 65535."), field=FIELD)
    return int(text)
