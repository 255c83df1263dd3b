# UCX sends GPU memory between two workers of one node. Submit it with --image.
name: check-ucx
workers: 2
gpus: 1
topology: {required: node}
retries: 0
env: {UCX_TLS: "cuda_ipc,cuda_copy,tcp"}
time: {limit: 5m}
run: |
  if [ "$STOKER_RANK" = 0 ]; then exec ucx_perftest -p "$MASTER_PORT"; fi
  sleep 10 # for the server to listen
  ucx_perftest "$MASTER_ADDR" -p "$MASTER_PORT" -t tag_bw -m cuda -s 4194304 -n 100
