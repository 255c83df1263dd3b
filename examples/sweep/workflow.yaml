# Searches for a tiny GPT-2 that sorts digits, tests the best one, and serves it. On CPUs:
#   cd examples/sweep && stoker submit workflow.yaml --wait
name: sorter
upload: .
jobs:
  tune:
    matrix:
      LR: {log: [1e-4, 3e-2]}
      WIDTH: [16, 32]
    search: {metric: eval_loss, goal: min, trials: 9, seed: 1}
    gpus: 0
    env: {OMP_NUM_THREADS: "1"}
    run: [python3, train.py]
  evaluate:
    needs: {tune: best}
    gpus: 0
    run: [python3, evaluate.py]
  sorter:
    kind: Service
    needs: {tune: best, evaluate: afterok}
    inputs: {model: tune}
    gpus: 0
    run: [python3, serve.py]
    readiness: {http: /health}
