"""Every picture of the documentation is shown, and `./run pictures` can renew it."""

import re

from tests.demo.scenes import SCENES
from tests.tools.screenshots import SAVED_BY_TESTS
from tests.tools.shrink_pictures import IMAGES

DOCS = IMAGES.parent
PICTURES = sorted(picture.name for picture in IMAGES.iterdir())


def test_every_picture_is_shown() -> None:
    """The wheel includes all pictures, so an unused one only makes it larger."""
    text = "".join(page.read_text("utf-8") for page in (*DOCS.rglob("*.md"), DOCS.parent / "README.md"))
    assert set(re.findall(r"!\[[^]]*\]\([^)]*?([^/)]+)\)", text)) == set(PICTURES)


def test_every_picture_has_one_recipe() -> None:
    assert sorted(f"{name}.png" for name in (*SCENES, *SAVED_BY_TESTS)) == PICTURES


def test_recipes_name_tests_that_write_to_the_output_folder() -> None:
    for name, recipe in SAVED_BY_TESTS.items():
        function = recipe.test.partition("[")[0]
        assert re.search(rf"def {function}\([^)]*\boutput\b", recipe.test_file.read_text("utf-8")), name
