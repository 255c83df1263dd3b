"""Calls the services with the clients of OpenAI and Anthropic: clients.py answers|deaths|budget"""

import os
import sys
from collections.abc import Callable
from functools import partial

import anthropic
import openai

URL = os.environ["GATEWAY"]
KEY = os.environ["KEY"]
PROMPT = "one two three"
BASE = "base " * 4
client = openai.OpenAI(base_url=URL + "/v1", api_key=KEY, max_retries=0)
# With its default retries, which sleep for a Retry-After.
claude = anthropic.Anthropic(base_url=URL, api_key=KEY)


def chat(model: str, prompt: str = PROMPT, n: int = 1) -> str:
    messages = [{"role": "user", "content": prompt}]
    stream = client.chat.completions.create(model=model, messages=messages, n=n, stream=True)
    return "".join(chunk.choices[0].delta.content for chunk in stream)


def message(prompt: str = PROMPT) -> str:
    with claude.messages.stream(model="vllm", max_tokens=4, messages=[{"role": "user", "content": prompt}]) as stream:
        return "".join(stream.text_stream)


def failure(call: Callable[[], object]) -> str:
    try:
        return f"no failure: {call()}"
    except (openai.APIError, anthropic.APIError) as error:
        return str(error)


def answers() -> None:
    """The comments give the requests, prompt tokens and completion tokens that must be counted."""
    for model in ("vllm", "sglang", "tgi"):  # 9, 24, 48
        whole = client.chat.completions.create(model=model, messages=[{"role": "user", "content": PROMPT}])
        assert whole.choices[0].message.content == BASE
        assert chat(model, n=2) == BASE * 2
        assert chat(model, "fail once") == BASE
        assert "no failure" not in failure(partial(chat, model, "fail"))
    for model in ("vllm-sql", "sglang-sql", "Qwen/Qwen3-4B:sglang-sql"):  # 3, 9, 12
        assert chat(model) == "sql " * 4
    assert client.models.retrieve("vllm").max_model_len == 4096

    assert message() == BASE  # 1, 3, 4
    assert "the engine failed" in failure(lambda: message("fail"))

    respond = partial(client.responses.create, model="vllm", stream=True)
    first = list(respond(input=PROMPT))[-1].response  # 2, 6, 8
    assert list(respond(input=PROMPT, previous_response_id=first.id))[-1].type == "response.completed"
    assert list(respond(input="fail"))[-1].type == "response.failed"

    details = {"details": True}
    for prompt in (PROMPT, "fail"):  # 2, 18, 24
        client.post(URL + "/s/sglang/generate", cast_to=str, body={"text": [prompt] * 5, "stream": True})
        client.post(URL + "/s/tgi/generate_stream", cast_to=str, body={"inputs": prompt, "parameters": details})


def deaths() -> None:
    for model in sys.argv[2:]:
        assert chat(model) == BASE
        assert "no failure" not in failure(partial(chat, model, "fail late"))
        assert "no failure" not in failure(partial(chat, model, "die"))


def budget() -> None:
    print(failure(message), failure(lambda: chat("vllm")))


{"answers": answers, "deaths": deaths, "budget": budget}[sys.argv[1]]()
