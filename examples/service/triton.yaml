# Not run: written from Triton's documentation. See docs/serve/engines.md.
kind: Service
name: triton
gpus: 1
# The ports for gRPC and metrics are fixed, so two replicas on a node would collide.
run: >-
  exec tritonserver --model-repository=/models --http-address="$STOKER_HOST" --http-port="$PORT"
  --allow-grpc=false --allow-metrics=false
replicas: {min: 1, max: 4, target: {concurrency: 8}}
readiness: {http: /v2/health/ready}
liveness: {http: /v2/health/live}
route:
  maxConcurrency: 16
  discoverModels: false
  paths: ["GET /v2/health/*", "GET /v2/models/*", POST /v2/models/resnet50/infer]
