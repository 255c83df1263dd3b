"""Reads the commands of a page of the manual, and compares what they print."""

import re
import subprocess
from pathlib import Path

Step = tuple[str, str, str]
INVITATION = "stoker-join-..."


def blocks(page: Path) -> list[list[Step]]:
    """Returns each block's prompts, commands and expected lines."""
    texts = re.findall(r"```console\n(.*?)```", page.read_text(), re.DOTALL)
    found = [re.findall(r"^(\w+)\$ (.*)\n((?:(?!\w+\$ ).*\n)*)", text, re.MULTILINE) for text in texts]
    assert found and all(found), texts
    return found


def require_output(done: subprocess.CompletedProcess[str], expected: str) -> None:
    """An expected line may leave text out with `...`; only one that begins with `error:` allows a failure."""
    assert (done.returncode != 0) == expected.startswith("error:"), done
    for line in expected.splitlines():
        assert re.search(".*".join(map(re.escape, line.split("..."))), done.stdout), (line, done)
