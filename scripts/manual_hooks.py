"""What MkDocs calls while it builds the manual (mkdocs.yml)."""
import os
import shutil
from typing import Any


def copy_jquery(site: str) -> None:
    """Debian 12's theme has jQuery under another name than its pages ask for."""
    present, wanted = (os.path.join(site, f"js/jquery-{version}.min.js")
                       for version in ("2.1.1", "3.6.0"))
    if os.path.exists(present) and not os.path.exists(wanted):
        shutil.copy(present, wanted)


def on_post_build(config: Any) -> None:
    copy_jquery(config["site_dir"])
