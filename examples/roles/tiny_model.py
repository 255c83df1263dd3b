"""Writes a Llama of random weights that llama-server can load: tiny_model.py FILE."""

import sys

import gguf
import numpy as np

WIDTH = 64
BLOCKS = 2
HEADS = 4
TEMPLATE = "{% for m in messages %}{{ m.role }}: {{ m.content }}\n{% endfor %}assistant:"


def main(path: str) -> None:
    hidden = ["<unk>", "<s>", "</s>"] + [f"<0x{byte:02X}>" for byte in range(256)]
    text = ["\u2581"] + [chr(code) for code in range(33, 127)]
    size = len(hidden) + len(text)
    random = np.random.default_rng(1)

    out = gguf.GGUFWriter(path, "llama")
    out.add_context_length(8192)
    out.add_embedding_length(WIDTH)
    out.add_block_count(BLOCKS)
    out.add_feed_forward_length(2 * WIDTH)
    out.add_head_count(HEADS)
    out.add_head_count_kv(HEADS)
    out.add_layer_norm_rms_eps(1e-5)
    out.add_rope_dimension_count(WIDTH // HEADS)
    out.add_file_type(0)
    out.add_chat_template(TEMPLATE)
    out.add_tokenizer_model("llama")
    out.add_token_list(hidden + text)
    out.add_token_scores([0.0] * size)
    out.add_token_types([2, 3, 3] + [6] * 256 + [1] * len(text))
    out.add_unk_token_id(0)
    out.add_bos_token_id(1)
    out.add_eos_token_id(2)

    weights = {
        "token_embd": random.normal(0, 0.02, (size, WIDTH)),
        "output": random.normal(0, 0.1, (size, WIDTH)),
        "output_norm": np.ones(WIDTH),
    }
    # One dimension rules out the end token and raw bytes, which need not be UTF-8.
    weights["token_embd"][:, 0] = 1
    weights["output"][:, 0] = [-10] * len(hidden) + [0] * len(text)
    for block in range(BLOCKS):
        for name in ("attn_norm", "ffn_norm"):
            weights[f"blk.{block}.{name}"] = np.ones(WIDTH)
        for name, rows, columns, deviation in (
            ("attn_q", 1, 1, 0.02),
            ("attn_k", 1, 1, 0.02),
            ("attn_v", 1, 1, 0.02),
            ("attn_output", 1, 1, 0.002),
            ("ffn_gate", 2, 1, 0.02),
            ("ffn_up", 2, 1, 0.02),
            ("ffn_down", 1, 2, 0.002),
        ):
            weights[f"blk.{block}.{name}"] = random.normal(0, deviation, (rows * WIDTH, columns * WIDTH))
    for name, values in weights.items():
        out.add_tensor(f"{name}.weight", values.astype(np.float32))

    out.write_header_to_file()
    out.write_kv_data_to_file()
    out.write_tensors_to_file()
    out.close()


if __name__ == "__main__":
    main(sys.argv[1])
