"""The dialogs of the Docker Swarm page. Each one produces a plan."""

from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.ui.dialogs import form

DockerDialogContext = form.DialogContext[DockerState, DockerManager]
