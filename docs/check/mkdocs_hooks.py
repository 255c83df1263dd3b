"""Lets MkDocs build the manual from the Markdown that is also read in the repository."""

import os
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files, InclusionLevel
from mkdocs.structure.pages import Page

DOCS = Path(__file__).resolve().parents[1]
ROOT = DOCS.parent
FENCED_BLOCK = re.compile(r"(^ *```.*?^ *```$)", re.M | re.S)
RELATIVE_LINK = re.compile(r"(?<=\]\()[^/)#:\s][^)#:\s]*(?=[)#])")
INDEX_ENTRY = re.compile(r"^- \[(.+?)\]\((.+?)\)", re.M)
NESTED_BULLET = re.compile(r"^((?:  )+) ?- ", re.M)
IMAGES = {".png", ".svg"}
# The first matching prefix gives a page's weight in search results. Guides have 1.
SEARCH_WEIGHTS = {
    "project/": 0.05,
    "develop/": 0.05,
    "operate/upgrade": 0.3,
    "reference/http-api.md": 0.1,
    "reference/": 0.3,
}


def site_path(source: Path) -> str:
    """Files outside the manual, such as examples, become pages below project/."""
    is_native = source.suffix in {".md", *IMAGES}
    if is_native and source.is_relative_to(DOCS):
        return str(source.relative_to(DOCS))
    return f"project/{source.relative_to(ROOT)}{'' if is_native else '.md'}"


def read_page(source: Path) -> tuple[str, list[Path]]:
    """Returns a file or folder as Markdown for the site, and the files that it links to."""
    title = f"# {source.relative_to(ROOT)}\n\n"
    if source.is_dir():
        return title + "".join(f"- `{child.name}`\n" for child in sorted(source.iterdir())), []
    text = source.read_text(encoding="utf-8")
    if source.suffix != ".md":
        return f"{title}````{source.suffix[1:]}\n{text}\n````\n", []
    targets = []

    def relink(link: re.Match[str]) -> str:
        target = (source.parent / link[0]).resolve()
        if not target.exists() or not target.is_relative_to(ROOT):
            return link[0]  # MkDocs reports it.
        targets.append(target)
        return os.path.relpath(site_path(target), Path(site_path(source)).parent)

    parts = FENCED_BLOCK.split(text)
    parts[::2] = [RELATIVE_LINK.sub(relink, prose) for prose in parts[::2]]
    # GitHub nests a list by two spaces, and Python-Markdown by four.
    parts[::2] = [NESTED_BULLET.sub(r"\1\1- ", prose) for prose in parts[::2]]
    return "".join(parts).replace("<details>", "<details markdown>"), targets


def on_config(config: MkDocsConfig) -> None:
    """Takes the navigation from the bullet lists of docs/README.md."""
    config.nav = [{"Home": "README.md"}]
    for section in (DOCS / "README.md").read_text(encoding="utf-8").split("\n## ")[1:]:
        entries = INDEX_ENTRY.findall(section)
        pages = [{title.replace("`", ""): site_path((DOCS / link).resolve())} for title, link in entries]
        if pages:
            config.nav.append({section.partition("\n")[0]: pages})


def on_files(files: Files, config: MkDocsConfig) -> None:
    """Adds every file that the manual links to, so that MkDocs checks those links too."""
    pending = [DOCS / page.src_uri for page in files.documentation_pages()]
    seen = set()
    while pending:
        source = pending.pop()
        if source in seen:
            continue
        seen.add(source)
        path = site_path(source)
        file = files.get_file_from_path(path)
        if file is None:
            file = File.generated(config, path, abs_src_path=str(source), inclusion=InclusionLevel.NOT_IN_NAV)
            files.append(file)
        if source.suffix not in IMAGES:
            file.content_string, targets = read_page(source)
            pending += targets


def on_page_markdown(_markdown: str, page: Page, **_: object) -> None:
    """Ranks the guides above other pages, whose many short headings would otherwise fill the search results."""
    weights = (weight for prefix, weight in SEARCH_WEIGHTS.items() if page.file.src_uri.startswith(prefix))
    page.meta["search"] = {"boost": next(weights, 1)}


def on_page_content(html: str, **_: object) -> str:
    """Drops the backslash that GitHub needs before a pipe in a table's code."""
    return re.sub(r"<td\b.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
