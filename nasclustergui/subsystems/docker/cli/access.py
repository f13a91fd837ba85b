"""Handlers for `docker registry login`, `docker swarm unlock` and `docker container shell`."""

from argparse import Namespace
from getpass import getpass

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import is_interactive, read_password_file
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput, NotFound, ReadOnly
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.local.audit import AuditEntry, AuditKind
from nasclustergui.remote.docker.shell import run_attached
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.cli.run import read_state, split_node_and_name
from nasclustergui.subsystems.docker.commands import container_shell_argv
from nasclustergui.subsystems.docker.plans import require_engine
from nasclustergui.subsystems.docker.plans.access import plan_login, plan_unlock


def _read_secret(file: str, prompt: str) -> Secret:
    """Read a secret from the file if one is given, else from the terminal, or from standard input if that is not a
    terminal.
    """
    if file or not is_interactive():
        return read_password_file(file or "-")
    try:
        return Secret(getpass(f"{prompt}: "))
    except EOFError:
        return Secret("")


def login(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    password = _read_secret(options.secret_file, _("Password or access token"))
    plan = plan_login(
        state,
        registry=options.registry,
        username=options.username,
        password=password,
        nodes=options.nodes,
        cluster=session.profile.name,
    )
    return run_plan_command(session, plan, options)


def unlock(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    key = _read_secret(options.secret_file, pgettext("noun", "Unlock key")) if state.locked_nodes else Secret("")
    plan = plan_unlock(state, options.nodes, Secret(key.strip()), session.profile.name)
    return run_plan_command(session, plan, options)


def shell(session: Session, options: Namespace) -> Exit:
    """Open a shell in a container.

    As with terminals in the window, a read-only profile forbids it, and keystrokes are not logged.
    """
    profile = session.profile
    if profile.is_recording or profile.read_only:
        raise ReadOnly(
            profile.playback_mode_message or _("Terminals are disabled because this cluster's profile is read-only.")
        )
    node, name = split_node_and_name(session, options.name)
    engine = require_engine(read_state(session), node)
    container = next((candidate for candidate in engine.containers if candidate.name == name), None)
    if container is None:
        raise NotFound(_("There is no container “{name}” on {node}.").format(name=name, node=node), field="name")
    if container.state != "running":
        raise InvalidInput(_("Container {name} is not running.").format(name=name), field="name")

    node_profile = profile.node(node)
    user = (node_profile.user if node_profile else "") or profile.ssh.user
    argv = container_shell_argv(container.id, terminal=is_interactive())
    session.audit.write(
        AuditEntry(
            AuditKind.TERMINAL, profile.name, title=_("Terminal opened"), node=node, login=user, outcome="opened"
        )
    )
    status = run_attached(profile, node, argv, terminal=is_interactive())
    session.audit.write(
        AuditEntry(
            AuditKind.TERMINAL,
            profile.name,
            title=_("Terminal closed"),
            node=node,
            login=user,
            outcome="closed",
            exit_code=status,
        )
    )
    return Exit.FAILED if status else Exit.OK
