"""A task that a tiny GPT-2 learns in seconds on a CPU, without a download: to sort six digits."""

import torch
from transformers import GPT2Config, GPT2LMHeadModel

DIGITS = 6
SEPARATOR = 10
IGNORED = -100


def new_model(width: int) -> GPT2LMHeadModel:
    config = GPT2Config(
        vocab_size=SEPARATOR + 1,
        n_positions=2 * DIGITS + 1,
        n_embd=width,
        n_layer=1,
        n_head=2,
        attn_pdrop=0,
        embd_pdrop=0,
        resid_pdrop=0,
        bos_token_id=None,
        eos_token_id=None,
    )
    return GPT2LMHeadModel(config)


def prompts(digits: torch.Tensor) -> torch.Tensor:
    return torch.cat([digits, torch.full((len(digits), 1), SEPARATOR)], dim=1)


def random_digits(count: int, seed: int) -> torch.Tensor:
    return torch.randint(10, (count, DIGITS), generator=torch.Generator().manual_seed(seed))


def examples(count: int, seed: int) -> list[dict[str, torch.Tensor]]:
    """Returns random digits, the separator and the sorted digits. Only the last count for the loss."""
    digits = random_digits(count, seed)
    tokens = torch.cat([prompts(digits), digits.sort().values], dim=1)
    labels = tokens.clone()
    labels[:, : DIGITS + 1] = IGNORED
    return [{"input_ids": row, "labels": answer} for row, answer in zip(tokens, labels, strict=True)]


def sort(model: GPT2LMHeadModel, digits: torch.Tensor) -> torch.Tensor:
    tokens = prompts(digits)
    with torch.no_grad():
        for _ in range(DIGITS):
            tokens = torch.cat([tokens, model(tokens).logits[:, -1:].argmax(dim=-1)], dim=1)
    return tokens[:, DIGITS + 1 :]
