apiVersion: 1
datasources:
  - name: Prometheus
    uid: stoker-prometheus
    type: prometheus
    access: proxy
    url: $STOKER_PROMETHEUS_URL
    isDefault: true
    basicAuth: true
    basicAuthUser: admin
    secureJsonData:
      basicAuthPassword: $GF_SECURITY_ADMIN_PASSWORD
