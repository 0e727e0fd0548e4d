# Only the client, which holds the idempotency key, retries. Istio's default is two retries.
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: ledger}
spec:
  hosts: [ledger]
  http:
    - timeout: 10s
      retries: {attempts: 0}
      route: [{destination: {host: ledger}}]
