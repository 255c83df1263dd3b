# This machine. Any key of the settings file may stand here; without a GPU, it has virtual ones.
gpus: 2
