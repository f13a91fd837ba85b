"""The steps that give a node its certificate and make it use TLS."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.local.authority import missing_authority_error
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.machines.scripts import shell
from nasclustergui.session.certificate_steps import issue_node_certificate
from nasclustergui.subsystems.gluster.peers.commands import START_GLUSTERD_SCRIPT
from nasclustergui.subsystems.gluster.tls.model import SECURE_ACCESS_FILE
from nasclustergui.subsystems.gluster.tls.read import TlsSurvey

TLS_FILES = TlsPaths(ca="/etc/ssl/glusterfs.ca", cert="/etc/ssl/glusterfs.pem", key="/etc/ssl/glusterfs.key")
# Some builds, such as Debian 12's, look for the files in OpenSSL's own directory.
_LINK = """directory=/usr/lib/ssl
[ ! -d /etc/pki/tls ] || directory=/etc/pki/tls
mkdir -p $directory && ln -sb -S .old -t $directory "$@" && sync $directory"""
_IS_LINKED = """for file do
  [ "$file" -ef "/usr/lib/ssl/${file##*/}" ] || [ "$file" -ef "/etc/pki/tls/${file##*/}" ] || exit
done"""
_REQUIRE = 'umask 022 && mkdir -p "${1%/*}" && touch "$1" && sync "$1" "${1%/*}"'
_REQUIRE_AND_RESTART = f"""trap '' HUP PIPE
{_REQUIRE} || exit
systemctl is-active -q glusterd || exit 0
systemctl stop glusterd || exit
{START_GLUSTERD_SCRIPT}"""


def certificate_steps(survey: TlsSurvey, node: str) -> Iterator[Step]:
    """Yield the steps for a new key and certificate, unless the node has good ones from the stored CA."""
    settings = survey.nodes[node]
    if not (settings.fault or settings.expires_soon or node in survey.foreign_nodes):
        return
    yield issue_node_certificate(node, TLS_FILES, owner="root", hosts=(node,))
    files = (TLS_FILES.ca, TLS_FILES.key, TLS_FILES.cert)
    step = Step(_("Link the certificate into OpenSSL's directory"), node, shell(_LINK, *files), driver="nodes")
    expected = _("OpenSSL's directory links to the certificate")
    yield step.with_postconditions(command_succeeds(expected, shell(_IS_LINKED, *files)))


def require_tls_step(node: str, *, restarts_glusterd: bool) -> Step:
    """Create the file that each GlusterFS process looks for when it starts."""
    command = shell(_REQUIRE_AND_RESTART if restarts_glusterd else _REQUIRE, SECURE_ACCESS_FILE, timeout=180.0)
    expected = _("{file} exists").format(file=SECURE_ACCESS_FILE)
    step = Step(_("Turn on TLS for connections to glusterd"), node, command, driver="nodes")
    return step.with_postconditions(command_succeeds(expected, Command(("test", "-e", SECURE_ACCESS_FILE))))


def drop_tls_step(node: str) -> Step:
    command = shell('rm -f -- "$1" && sync "${1%/*}"', SECURE_ACCESS_FILE)
    step = Step(_("Turn off TLS for connections to glusterd"), node, command, driver="nodes")
    return step.with_postconditions(files_deleted_postcondition(SECURE_ACCESS_FILE))


def handshakes_command() -> Command:
    return shell(load_compact_script("gluster", "tls_handshakes.sh"), timeout=120.0).as_side_effect_free()


def serves_tls(node: str) -> Postcondition:
    description = _("glusterd and the bricks complete a TLS handshake")
    return command_succeeds(description, handshakes_command(), node=node, timeout=60.0)


def new_node_steps(survey: TlsSurvey, node: str, *, loses_settings: bool = False) -> Iterator[Step]:
    """Yield what a joining or rebuilt node lacks if the others require TLS. Raises InvalidInput without their CA.

    With `loses_settings`, an earlier step moves glusterd's directory aside.
    """
    others = survey.requiring_nodes - {node}
    if not others:
        return
    settings = survey.nodes[node]
    if others - survey.foreign_nodes:
        yield from certificate_steps(survey, node)
    elif settings.fault:
        text = _("GlusterFS uses TLS, and this workstation does not have the CA of its certificates.")
        by_hand = _("Set up its certificate as on the other nodes, then try again.")
        raise InvalidInput(
            f"{text} {settings.fault}", hint=by_hand if survey.has_authority else missing_authority_error().hint
        )
    if loses_settings or not settings.is_required:
        yield require_tls_step(node, restarts_glusterd=True)
