apiVersion: v1
kind: Service
metadata:
  name: {{ include "cairn.name" . }}
  labels:
    {{ include "cairn.label" . }}
spec:
  # A headless service gives the members DNS names. These must resolve before any member is ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{ include "cairn.label" . }}
  ports:
    - name: client
      port: 2379
    - name: peer
      port: 2380
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "cairn.name" . }}-client
  labels:
    {{ include "cairn.label" . }}
spec:
  # One address for clients that do not accept a list of endpoints.
  selector:
    {{ include "cairn.label" . }}
  ports:
    - name: client
      port: 2379
