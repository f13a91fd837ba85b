"""Strict XML parsing, with entities, network access and error recovery disabled."""

from typing import TYPE_CHECKING

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size

if TYPE_CHECKING:
    from lxml.etree import _Element

type Element = "_Element"

MAX_DOCUMENT_SIZE = 64 * 2**20  # bytes; `volume status all detail` is 3 MB for 5,000 bricks


class MalformedDocument(ValueError):
    """The XML is truncated or malformed."""


def parse_document(text: str) -> Element:
    """Return the root element. The message of each error is a clause, not a full sentence.

    Raises:
        MalformedDocument: The XML is truncated or malformed.
        ValueError: It is too large or declares entities.
    """
    from lxml import etree  # imported late to keep start-up fast

    data = text.encode("utf-8", "surrogateescape")
    if len(data) > MAX_DOCUMENT_SIZE:
        raise ValueError(_("it is larger than {size}").format(size=format_size(MAX_DOCUMENT_SIZE)))
    if "<!DOCTYPE" in text or "<!ENTITY" in text:
        raise ValueError(_("it declares entities"))
    parser = etree.XMLParser(
        recover=False,
        resolve_entities=False,
        no_network=True,
        load_dtd=False,
        remove_comments=True,
        remove_pis=True,
        encoding="utf-8",
    )
    try:
        return etree.fromstring(data, parser)
    except etree.XMLSyntaxError as error:
        raise MalformedDocument(_("the XML is truncated or malformed ({reason})").format(reason=error.msg)) from error
