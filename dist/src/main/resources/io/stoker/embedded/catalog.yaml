# Rounded sizes, for simulated run times. A model's other keys are those of a job file.
models:
  small-cnn: {parameters: 1e4, workload: {executor: torch_cnn, size: 16, iterations: 20}}
  # 4.1e9 multiply-adds for an image of 224 pixels, times 2 operations, times 3 with the backward pass. The efficiency is assumed.
  resnet50: {parameters: 25.6e6, operationsPerSample: 24.6e9, epochs: 90, efficiency: 0.1}
  gpt-2: {parameters: 1.5e9}
  llama-7b: {parameters: 7e9}
  llama-8b: {parameters: 8e9}
  llama-70b: {parameters: 70e9}
  gpt-3: {parameters: 175e9}
  llama-405b: {parameters: 405e9}
datasets:
  imagenet: {samples: 1281167}
  wikitext-103: {tokens: 1e8}
  openwebtext: {tokens: 9e9}
  c4: {tokens: 156e9}
  fineweb: {tokens: 15e12}
# Peak dense 16-bit operations a second.
flops: {V100: 125e12, A100: 312e12, H100: 989e12, H200: 989e12, B200: 2250e12}
