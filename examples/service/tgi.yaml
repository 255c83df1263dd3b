# Run against a stand-in only: see docs/serve/engines.md.
kind: Service
name: tgi
gpus: 1
run: [text-generation-launcher, --model-id, Qwen/Qwen2.5-7B-Instruct, --hostname, $STOKER_HOST, --port, $PORT, --max-concurrent-requests, "128"]
replicas: {min: 1, max: 4, target: {concurrency: 48}}
readiness: {http: /health}
liveness: {http: /health}
rollout: {timeout: 1h}   # includes the download of the weights
route:
  models: [Qwen/Qwen2.5-7B-Instruct]
  maxConcurrency: 64     # TGI refuses requests above its own limit, so that leaves room for background requests
  paths: [/v1/chat/completions, /v1/completions, GET /v1/models, /generate, /generate_stream]
