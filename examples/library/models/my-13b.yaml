# A model of your own: its size for the simulator, and keys of a job file.
parameters: 13e9
efficiency: 0.45
run: torchrun train.py --model $MODEL --data $DATASET
