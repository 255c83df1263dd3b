entrypoint: python tune.py
entrypoint_num_gpus: 1
entrypoint_memory: 1000000
runtime_env: {working_dir: ./src, pip: [torch], env_vars: {SEED: "1"}}
