"""The `help` command: lists the manual's topics, or prints one."""

from argparse import Namespace
from itertools import groupby

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_message
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _, language
from nasclustergui.core.manual import ManualPage, find_topic, manual_pages, search_manual

MAX_SUGGESTIONS = 5


def show_help(options: Namespace) -> int:
    if not options.topic:
        _list_topics(as_json=options.json)
        return Exit.OK
    location = find_topic(options.topic, language())
    if location is None:
        raise _unknown_topic_error(options.topic)
    text = location.page.markdown_without_images
    return print_message(options, _page_data(location.page) | {"text": text}, text.rstrip(), keep_nbsp=True)


def _page_data(page: ManualPage) -> dict[str, str]:
    return {"topic": page.topic, "chapter": page.chapter, "title": page.title}


def _list_topics(as_json: bool) -> None:
    pages = manual_pages(language())
    if as_json:
        print_json([_page_data(page) for page in pages])
        return
    print_line(_("Run “nasclustergui help TOPIC” to read a page of the manual. In the window, press F1."))
    width = max(len(page.topic) for page in pages)
    for chapter, chapter_pages in groupby(pages, key=lambda page: page.chapter):
        print_line(f"\n{chapter}" if chapter else "")
        for page in chapter_pages:
            print_line(f"  {page.topic:<{width}}  {page.title}")


def _unknown_topic_error(topic: str) -> NotFound:
    related = list(dict.fromkeys(hit.page.topic for hit in search_manual(topic, language())))
    hint = _("Run “nasclustergui help” for the list of topics.")
    if related:
        hint = _("These topics mention it: {topics}").format(topics=", ".join(related[:MAX_SUGGESTIONS]))
    return NotFound(_("The manual has no topic “{topic}”.").format(topic=topic), field="topic", hint=hint)
