"""The rows of the Docker tables."""

from nasclustergui.subsystems.docker.model import Container, DockerEngine, DockerState
from nasclustergui.subsystems.docker.page.rows import container_table
from nasclustergui.ui.tables.columns import build_rows


def test_unhealthy_container_is_not_green(qapp):
    container = Container("a", "web", "web:1", state="running", status_text="Up 3 hours (unhealthy)")
    state = DockerState((DockerEngine("node1", containers=(container,)),))
    (row,) = build_rows(*container_table(state, is_stale=False))
    assert [cell.state for cell in row.cells if cell.state] == ["warn"]
