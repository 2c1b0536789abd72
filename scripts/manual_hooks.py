"""What MkDocs calls while it builds the manual (mkdocs.yml)."""
import os
import re
import shutil
from typing import Any


def on_files(files: Any, config: Any) -> Any:
    """Leaves out the pages that only say where a former page has gone."""
    for file in list(files.documentation_pages()):
        if "/" not in file.src_uri and file.src_uri != "README.md":
            files.remove(file)
    return files


def on_page_markdown(markdown: str, config: Any, **_: Any) -> str:
    """Shows a YAML file in place of <!-- include: FILE -->, so that the search finds its keys."""
    def read(match: re.Match[str]) -> str:
        with open(os.path.join(config["docs_dir"], match[1]), encoding="utf-8") as file:
            return f"```yaml\n{file.read()}```"

    return re.sub(r"<!-- include: (\S+) -->", read, markdown)


def on_post_build(config: Any) -> None:
    """Debian 12's theme has jQuery under another name than its pages ask for."""
    present, wanted = (os.path.join(config["site_dir"], f"js/jquery-{version}.min.js")
                       for version in ("2.1.1", "3.6.0"))
    if os.path.exists(present) and not os.path.exists(wanted):
        shutil.copy(present, wanted)
