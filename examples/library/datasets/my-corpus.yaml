tokens: 2e9
