"""Tests the best trial's model on new digits. It fails if the model is too weak to be served."""

import os
import sys

import task
from transformers import GPT2LMHeadModel

MIN_ACCURACY = 0.9

model = GPT2LMHeadModel.from_pretrained(os.environ["STOKER_INPUT_DIR"])
digits = task.random_digits(1000, seed=3)
accuracy = (task.sort(model, digits) == digits.sort().values).all(dim=1).float().mean().item()
print(f"LR={os.environ['STOKER_BEST_LR']} WIDTH={os.environ['STOKER_BEST_WIDTH']} sorts {accuracy:.1%} correctly")
if accuracy < MIN_ACCURACY:
    sys.exit(f"expected at least {MIN_ACCURACY:.0%}")
