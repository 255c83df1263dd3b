"""The answers of vLLM, SGLang and TGI. A word is a token, and each generated word names the weights that made it."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]
Events = Iterator[Json | str]
LENGTH = 4


@dataclass
class Generation:
    engine: str
    request: Json
    prompts: list[str]
    weights: str
    fails_after: int | None
    cached: int

    def tokens(self) -> range:
        return range(1, 1 + (LENGTH if self.fails_after is None else self.fails_after))

    def read(self, index: int = 0) -> int:
        return len(self.prompts[index].split())

    def text(self, tokens: int = 1) -> str:
        return (self.weights + " ") * tokens

    def error(self) -> Json:
        if self.engine == "tgi":
            return {"error": "the engine failed", "error_type": "generation"}
        return {"error": {"message": "the engine failed", "type": "InternalServerError", "code": 500}}


def chat(run: Generation) -> Events:
    choices = range(run.request.get("n", 1))
    made = LENGTH * len(choices)
    usage = {"prompt_tokens": run.read(), "completion_tokens": made, "total_tokens": run.read() + made}
    head = {"id": "chatcmpl-1", "created": 1, "model": run.request["model"]}
    if not run.request.get("stream"):
        choice = {"message": {"role": "assistant", "content": run.text(LENGTH)}, "finish_reason": "length"}
        yield {**head, "choices": [{"index": index, **choice} for index in choices], "usage": usage}
        return
    for at in run.tokens():
        for index in choices:
            if at == 1 and run.engine != "tgi":
                yield {**head, "choices": [{"index": index, "delta": {"role": "assistant", "content": ""}}]}
            end = "length" if at == LENGTH else None
            yield {**head, "choices": [{"index": index, "delta": {"content": run.text()}, "finish_reason": end}]}
    if run.fails_after is not None:
        yield run.error()
    elif run.request.get("stream_options", {}).get("include_usage"):
        yield {**head, "choices": [], "usage": usage}
    yield "[DONE]"


def messages(run: Generation) -> Events:
    """vLLM counts the whole prompt in the first event, and splits it by its cache in the last."""
    usage = {"input_tokens": run.read(), "output_tokens": 0}
    yield {"type": "message_start", "message": {"id": "1", "role": "assistant", "content": [], "usage": usage}}
    yield {"type": "content_block_start", "index": 0, "content_block": {"type": "text", "text": ""}}
    for _ in run.tokens():
        yield {"type": "content_block_delta", "index": 0, "delta": {"type": "text_delta", "text": run.text()}}
    if run.fails_after is not None:
        yield {"type": "error", "error": {"type": "internal_error", "message": "the engine failed"}}
        return
    yield {"type": "content_block_stop", "index": 0}
    usage = {"input_tokens": run.read() - run.cached, "cache_read_input_tokens": run.cached, "output_tokens": LENGTH}
    yield {"type": "message_delta", "delta": {"stop_reason": "max_tokens"}, "usage": usage}
    yield {"type": "message_stop"}


def responses(run: Generation) -> Events:
    head = {"id": "resp_1", "object": "response", "output": []}
    yield {"type": "response.created", "response": {**head, "status": "in_progress"}}
    for _ in run.tokens():
        yield {"type": "response.output_text.delta", "delta": run.text()}
    if run.fails_after is not None:
        yield {"type": "response.failed", "response": {**head, "status": "failed", "error": {"code": "server_error"}}}
        return
    usage = {"input_tokens": run.read(), "output_tokens": LENGTH}
    yield {"type": "response.completed", "response": {**head, "status": "completed", "usage": usage}}


def sglang_generate(run: Generation) -> Events:
    """Each prompt has its own running totals, and no sum follows."""
    for at in run.tokens():
        for index in range(len(run.prompts)):
            counts = {"prompt_tokens": run.read(index), "completion_tokens": at}
            yield {"text": run.text(at), "meta_info": counts, "index": index}
    if run.fails_after is not None:
        yield {"text": "", "meta_info": {"finish_reason": {"type": "abort", "status_code": 500}}}
    yield "[DONE]"


def tgi_generate(run: Generation) -> Events:
    """Here `index` numbers the tokens, and counts come only on request."""
    asked = run.request.get("parameters", {}).get("details")
    for at in run.tokens():
        details = {"finish_reason": "length", "generated_tokens": at, "input_length": run.read()}
        yield {"index": at, "token": {"text": run.text()}, "details": details if asked and at == LENGTH else None}
    if run.fails_after is not None:
        yield run.error()


PATHS = {
    "vllm": {"/v1/chat/completions": chat, "/v1/messages": messages, "/v1/responses": responses},
    "sglang": {"/v1/chat/completions": chat, "/generate": sglang_generate},
    "tgi": {"/v1/chat/completions": chat, "/generate_stream": tgi_generate},
}
