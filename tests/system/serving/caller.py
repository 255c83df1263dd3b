"""Calls the model `tiny` with OpenAI's client, whose retries are off: caller.py CHECK [ARGUMENT...].

OPENAI_BASE_URL and OPENAI_API_KEY name the gateway and the token.
"""

import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import httpx
import openai

client = openai.OpenAI(max_retries=0, timeout=120)


def stream(tokens: int) -> str:
    """Returns whole, cut or failed."""
    chunks, answered = 0, False
    try:
        with client.chat.completions.create(
            model="tiny",
            messages=[{"role": "user", "content": "hello"}],
            max_tokens=tokens,
            stream=True,
            stream_options={"include_usage": True},
        ) as answer:
            produced, answered = 0, True
            for chunk in answer:
                chunks += 1
                produced = chunk.usage.completion_tokens if chunk.usage else produced
    except (openai.OpenAIError, httpx.HTTPError) as error:
        print(f"after {chunks} chunks: {error!r}", file=sys.stderr)
        return "cut" if answered else "failed"
    return "whole" if produced == tokens and chunks >= tokens else "cut"


def once() -> None:
    assert stream(32) == "whole"


def basics() -> None:
    once()
    assert [model.id for model in client.models.list()] == ["chat", "tiny"]
    for caller, model, prompt, expected in (
        (client, "other", "hello", openai.NotFoundError),
        (client.with_options(api_key="wrong"), "tiny", "hello", openai.AuthenticationError),
        (client, "tiny", "longer than the context " * 1000, openai.BadRequestError),
    ):
        try:
            caller.completions.create(model=model, prompt=prompt, max_tokens=1)
        except expected as error:
            print(f"{error.status_code} {error.code}")
        else:
            raise AssertionError(f"expected {expected.__name__}")


def cache_hits() -> None:
    """Prints the percentage of cached prompt tokens in three conversations, of which a replica keeps two."""
    cached = total = 0
    for turn in range(6):
        for topic in ("north ", "south ", "west "):
            usage = client.chat.completions.create(
                model="tiny", messages=[{"role": "user", "content": topic * 100 + "and? " * turn}], max_tokens=1
            ).usage
            assert usage and usage.prompt_tokens_details
            cached += usage.prompt_tokens_details.cached_tokens or 0
            total += usage.prompt_tokens
    print(100 * cached // total)


def load(folder: str) -> None:
    """Streams until FOLDER/stop exists, with a line in FOLDER/ended for each stream."""

    def keep_streaming(_: int) -> list[str]:
        results = []
        while not Path(folder, "stop").exists():
            results.append(stream(1200))
            with Path(folder, "ended").open("a") as ended:
                ended.write(results[-1] + "\n")
        return results

    with ThreadPoolExecutor(3) as threads:
        counts = Counter(result for results in threads.map(keep_streaming, range(3)) for result in results)
    print(f"{counts['failed']} failed, {counts['cut']} cut, {counts['whole']} whole")


if __name__ == "__main__":
    if sys.argv[1] == "load":
        load(sys.argv[2])
    else:
        {"once": once, "basics": basics, "cache_hits": cache_hits}[sys.argv[1]]()
