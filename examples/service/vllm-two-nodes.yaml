# One model on two nodes. Run against a stand-in only: see docs/serve/engines.md.
kind: Service
name: vllm-two-nodes
workers: 2
gpus: 8                  # all of a node
run: |
  export VLLM_HOST_IP="$STOKER_HOST"   # otherwise vLLM gives the other node the address of its default route
  if [ "$STOKER_RANK" = 0 ]; then set -- --host "$STOKER_HOST" --port "$PORT"; else set -- --headless; fi
  exec vllm serve Qwen/Qwen3-235B-A22B "$@" --max-num-seqs 64 \
    --tensor-parallel-size 8 --pipeline-parallel-size 2 --distributed-executor-backend mp \
    --nnodes 2 --node-rank "$STOKER_RANK" --master-addr "$MASTER_ADDR" --master-port "$MASTER_PORT"
readiness: {http: /health}
liveness: {http: /health}
rollout: {timeout: 2h}   # includes the download of the weights
route:
  models: [Qwen/Qwen3-235B-A22B]
  maxConcurrency: 64     # as --max-num-seqs
  paths: [/v1/chat/completions, /v1/completions, "/v1/messages*", GET /v1/models]
