# stoker submit examples/service/chat.yaml --workdir examples/service
kind: Service
name: chat
gpus: 0.25
run: [python3, server.py]
replicas: {min: 1, max: 4, target: {concurrency: 4}}
readiness: {http: /health}
