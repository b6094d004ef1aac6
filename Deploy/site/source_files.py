"""Plain copies of the files and folders that the manual links to, for a site that knows no repository on GitHub."""

import functools
from html import escape
from pathlib import Path
from urllib.parse import quote

from links import ROOT, repository_files

_files = functools.cache(repository_files)


@functools.cache
def copy_to_site(path: Path, site: Path) -> str:
    """Writes a page with the text of a file, or with the files below a folder. Returns its name in the site."""
    if path.is_dir():
        files = [file for file in _files() if str(file).startswith(f"{path}/")]
        for file in files:
            copy_to_site(file, site)
        names = [str(file.relative_to(path.parent)) for file in files]
        body = "\n".join(f'<a href="{quote(name)}.html">{escape(name)}</a>' for name in names)
    else:
        body = escape(path.read_text(errors="replace"))
    title = str(path.relative_to(ROOT))
    page = site / f"files/{title}.html"
    page.parent.mkdir(parents=True, exist_ok=True)
    page.write_text(
        '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark">'
        f'<meta name="viewport" content="width=device-width"><title>{escape(title)}</title>'
        f'<pre style="overflow: auto"><b>{escape(title)}</b>\n\n{body}</pre>'
    )
    return f"files/{title}"
