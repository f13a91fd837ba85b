"""The check of the manual's directions recognises wrong ones."""

import pytest

from tests.gui.page_checks.directions import WindowMap
from tests.gui.page_checks.routes import Stop, StopKind


@pytest.mark.parametrize(
    ("directions", "is_right"),
    [
        ("**Alerts** →\n**Rules** → **Create…** → **Name**", True),
        ("On the **Alerts** page, open **Rules** and click **Create…**.", True),
        ("**Create…** on the **Rules** tab", True),
        ("**Alerts → Create…**", False),
        ("**Nodes → Rules**", False),
        ("The **Rules** page", False),
        ("Der Tab **Alerts**", False),
        ("On the **Alerts** page, click **Create…**.", False),
        ("Auf der Seite **Nodes** unter **Rules**", False),
    ],
)
def test_wrong_directions_are_recognised(directions: str, is_right: bool) -> None:
    route = (Stop("Alerts", StopKind.PAGE), Stop("Rules", StopKind.TAB), Stop("Create…"))
    window_map = WindowMap([route[:1], route[:2], route, (Stop("Nodes", StopKind.PAGE),)])
    assert any(window_map.find_mistakes(directions)) != is_right
