# Settings of stoker-gateway.service. Restart it after a change.
# It needs a token from `stoker token create gateway --role gateway --expires never`:
# name its file as STOKER_TOKEN_FILE in /etc/default/stoker-gateway.

# The log, and the controllers' addresses.
dataDir: /var/lib/stoker-gateway

# A controller, from which it learns the others, and the certificate of their authority.
#server: https://10.0.0.1:8000,https://10.0.0.2:8000,https://10.0.0.3:8000
#ca: /etc/stoker/ca.pem

# By default only this machine reaches the gateway. Any other address needs a certificate chain with its key.
#gateway: 0.0.0.0:8003
#gatewayCertificate: /etc/stoker/gateway.pem
