"""A tiny training for `bench/search.sh`: a network with one hidden layer learns a random teacher's ten classes.

SEED chooses the teacher, the data and the first weights. PAUSE is the time that a larger model would take for a step.
"""

import os
import time
from pathlib import Path

import numpy as np

STEPS, EVALUATE_EVERY, INPUTS, CLASSES = 300, 10, 16, 10
LR, WIDTH, BATCH = float(os.environ["LR"]), int(os.environ["WIDTH"]), int(os.environ["BATCH"])

random = np.random.default_rng(int(os.environ["SEED"]))
inputs = random.normal(size=(5120, INPUTS))
labels = (np.tanh(inputs @ random.normal(size=(INPUTS, 24)) / 2) @ random.normal(size=(24, CLASSES))).argmax(axis=1)
weights = [random.normal(size=(INPUTS, WIDTH)) / INPUTS**0.5, random.normal(size=(WIDTH, CLASSES)) / WIDTH**0.5]
momenta = [np.zeros_like(one) for one in weights]
counter = (Path(os.environ["COUNTS"]) / os.environ["STOKER_ARRAY_TASK_ID"]).open("ab", buffering=0)


def forward(rows: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    hidden = np.tanh(inputs[rows] @ weights[0])
    logits = hidden @ weights[1]
    odds = np.exp(logits - logits.max(axis=1, keepdims=True))
    return hidden, odds / odds.sum(axis=1, keepdims=True)


held_out = np.arange(4096, 5120)
for step in range(1, STEPS + 1):
    batch = random.integers(4096, size=BATCH)
    activations, error = forward(batch)
    error[np.arange(BATCH), labels[batch]] -= 1
    gradients = [inputs[batch].T @ (error @ weights[1].T * (1 - activations**2)), activations.T @ error]
    for weight, momentum, gradient in zip(weights, momenta, gradients, strict=True):
        momentum *= 0.9
        momentum += gradient / BATCH
        weight -= LR * (1 - step / STEPS) * momentum
    time.sleep(float(os.environ["PAUSE"]))
    counter.write(b".")
    if step % EVALUATE_EVERY == 0:
        loss = -np.log(forward(held_out)[1][np.arange(len(held_out)), labels[held_out]] + 1e-12).mean()
        print(f"step {step}/{STEPS} val_loss={loss:.5f}", flush=True)
