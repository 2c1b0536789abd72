"""What MkDocs calls while it builds the manual (mkdocs.yml)."""
import os
import shutil
from typing import Any

MOVED_PAGES = os.path.join(os.path.dirname(__file__), "../packaging/moved-pages.txt")


def write_moved_pages(site: str) -> None:
    """Writes a page of links at each former path. Neither the menu nor the search has them."""
    with open(MOVED_PAGES, encoding="utf-8") as table:
        rows = [row.replace(".md", "").split() for row in table if row[0] not in "#\n"]
    for former, *pages in rows:
        items = "".join(f'<li><a href="{page}.html">{page}</a></li>\n' for page in pages)
        with open(os.path.join(site, f"{former}.html"), "w", encoding="utf-8") as file:
            file.write("<!DOCTYPE html>\n<title>This page has moved</title>\n"
                       f"<p>This page has moved:</p>\n<ul>\n{items}</ul>\n")


def copy_jquery(site: str) -> None:
    """Debian 12's theme has jQuery under another name than its pages ask for."""
    present, wanted = (os.path.join(site, f"js/jquery-{version}.min.js")
                       for version in ("2.1.1", "3.6.0"))
    if os.path.exists(present) and not os.path.exists(wanted):
        shutil.copy(present, wanted)


def on_post_build(config: Any) -> None:
    write_moved_pages(config["site_dir"])
    copy_jquery(config["site_dir"])
