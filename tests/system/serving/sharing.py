"""Two users call the model `tiny` with keys: sharing.py CHECK.

OPENAI_API_KEY and OTHER_KEY are their keys, and ADMIN_TOKEN reads the engine's metrics.
"""

import os
import re
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import httpx
import openai

client = openai.OpenAI(max_retries=0, timeout=120)
other = client.with_options(api_key=os.environ["OTHER_KEY"])
SERVICE = os.environ["OPENAI_BASE_URL"].removesuffix("/v1") + "/s/chat"

# The engine's counter leaves out cached tokens.
UNCACHED = {"cache_prompt": False}


def get(path: str, token: str) -> httpx.Response:
    return httpx.get(SERVICE + path, headers={"Authorization": f"Bearer {token}"}, timeout=120)


def guards() -> None:
    """An image for a text model, with the client's usual retries, and paths that are closed."""
    for _ in range(6):
        try:
            client.with_options(max_retries=2).chat.completions.create(
                model="tiny",
                messages=[
                    {"role": "user", "content": [{"type": "image_url", "image_url": {"url": "data:image/png;base64,"}}]}
                ],
            )
        except openai.APIStatusError as error:
            assert "image" in error.message, error
        else:
            raise AssertionError("expected the engine's error")
    assert get("/metrics", client.api_key).status_code == 403
    assert get("/lora-adapters", os.environ["ADMIN_TOKEN"]).status_code == 403


def mixed() -> None:
    """Whole and streamed answers, none of which asks for usage."""
    for caller in (client, other):
        caller.completions.create(model="tiny", prompt="a private prompt", max_tokens=7, extra_body=UNCACHED)
        chunks = caller.chat.completions.create(
            model="tiny", messages=[{"role": "user", "content": "hi"}], max_tokens=90, stream=True, extra_body=UNCACHED
        )
        assert all(chunk.choices for chunk in chunks)


def engine_tokens() -> None:
    page = get("/metrics", os.environ["ADMIN_TOKEN"]).text
    counters = dict(re.findall(r"^llamacpp:(\w+) (\S+)$", page, re.MULTILINE))
    print(counters["prompt_tokens_total"], counters["tokens_predicted_total"])


def turns() -> None:
    """The other user has no failure while the first keeps the queue full."""
    full, done = threading.Event(), threading.Event()

    def flood() -> None:
        while not done.is_set():
            try:
                client.completions.create(model="tiny", prompt="a", max_tokens=300)
            except openai.APIStatusError as error:
                assert error.code == "queue_full", error
                full.set()
                done.wait(0.2)

    with ThreadPoolExecutor(12) as threads:
        floods = [threads.submit(flood) for _ in range(12)]
        try:
            assert full.wait(120)
            for _ in range(5):
                other.completions.create(model="tiny", prompt="b", max_tokens=5)
        finally:
            done.set()
    for one in floods:
        one.result()


def long_prompts() -> None:
    """Prints how many of 40 prompts fail, which are too long for a small context."""
    failed = 0
    for caller in (client, other) * 20:
        try:
            caller.completions.create(model="tiny", prompt="north south " * 120, max_tokens=1)
        except openai.BadRequestError:
            failed += 1
    print(failed)


if __name__ == "__main__":
    {check.__name__: check for check in (guards, mixed, engine_tokens, turns, long_prompts)}[sys.argv[1]]()
