"""Every colour pair that the application draws has enough contrast."""

import pytest

from nasclustergui.ui.theme.tokens import SERIES_COLORS, THEMES, contrast_failures, contrast_ratio


def test_every_pair_reaches_its_minimum() -> None:
    assert contrast_failures() == []


def test_contrast_ratio_follows_wcag() -> None:
    assert contrast_ratio("#000000", "#FFFFFF") == pytest.approx(21)
    assert contrast_ratio("#777777", "#FFFFFF") == pytest.approx(4.48, abs=0.01)
    assert contrast_ratio("#FFFFFF", "#777777") == contrast_ratio("#777777", "#FFFFFF")


@pytest.mark.parametrize("name", THEMES)
def test_every_role_is_an_opaque_colour(name: str) -> None:
    assert all(len(v) == 7 and v[0] == "#" and int(v[1:], 16) >= 0 for v in THEMES[name].values())


def test_series_differ_from_each_other() -> None:
    assert all(len(set(colors)) == len(colors) for colors in SERIES_COLORS.values())


def test_insufficient_contrast_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(THEMES["light"], "text_muted", "#C0C0C0")
    assert any("light: text_muted on surface" in line for line in contrast_failures())
