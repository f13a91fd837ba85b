"""Reduce the pictures in docs/images to 256 colours, because the packages include them."""

from pathlib import Path

import numpy as np
from PySide6.QtGui import QImage

IMAGES = Path(__file__).parents[2] / "docs" / "images"
PALETTE_SIZE = 256


def shrink(file: Path) -> None:
    image = QImage(str(file))
    if image.format() is QImage.Format.Format_Indexed8:
        return
    image = image.convertToFormat(QImage.Format.Format_RGB32)
    pixels = np.frombuffer(image.constBits(), np.uint32)
    colours, colour_of_pixel, counts = np.unique(pixels, return_inverse=True, return_counts=True)
    palette, entry_of_colour = choose_palette(colours, counts)
    indexes = entry_of_colour[colour_of_pixel].tobytes()
    reduced = QImage(indexes, image.width(), image.height(), image.width(), QImage.Format.Format_Indexed8)
    reduced.setColorTable(palette)
    if not reduced.save(str(file), quality=0):  # For PNG, 0 is the best compression
        raise OSError(f"cannot write {file}")


def choose_palette(colours: np.ndarray, counts: np.ndarray) -> tuple[list[int], np.ndarray]:
    """Return the palette and each colour's nearest entry. The colour that is worst off so far is added next."""
    channels = colours.view(np.uint8).reshape(-1, 4).astype(np.int32)
    weights = np.sqrt(counts)
    errors = np.full(len(colours), 1e6)
    entries = np.zeros(len(colours), np.uint8)
    palette: list[int] = []
    while len(palette) < PALETTE_SIZE and errors.any():
        chosen = np.argmax(errors * weights)
        distances = ((channels - channels[chosen]) ** 2).sum(axis=1)
        entries[distances < errors] = len(palette)
        errors = np.minimum(errors, distances)
        palette.append(int(colours[chosen]))
    return palette, entries
