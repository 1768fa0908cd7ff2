# Three Caucus nodes that find each other through a headless Service. Name your image below: that of a release, or one from
# "docker build --tag REGISTRY/caucus . && docker push REGISTRY/caucus". Then run:
#
#   kubectl create secret generic caucus \
#     --from-literal=token="$(openssl rand -base64 32 | tr +/ -_ | tr -d =)" \
#     --from-literal=metrics-token="$(openssl rand -hex 16)"
#   kubectl apply -f configs/kubernetes/caucus.yaml
#
# Clients query http://caucus:5001/consensus. All replicas train on the Iris data: mount a table, and set CAUCUS_DATA.
#
# To shrink the team, scale it down, and run: kubectl exec caucus-0 -- /caucus remove caucus-2 --keep-token
# Without --keep-token, that changes the team's token: then put the new one into the Secret, or new pods cannot join.
# "kubectl exec caucus-0 -- /caucus invite" prints it, after #join=.
#
# See docs/guides/deployment.md.
apiVersion: v1
kind: Service
metadata:
  name: caucus-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node is ready only after it has joined
  selector: {app: caucus}
  ports: [{name: http, port: 5001}]
---
apiVersion: v1
kind: Service
metadata:
  name: caucus
spec:
  selector: {app: caucus}
  ports: [{name: http, port: 5001}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: caucus
spec:
  serviceName: caucus-peers
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: caucus}
  template:
    metadata:
      labels: {app: caucus}
    spec:
      enableServiceLinks: false # they would add variables that begin with CAUCUS_
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: caucus
          image: caucus:local
          args:
            - serve
            - --name=$(POD_NAME)
            - --listen=:5001
            - --join=caucus-peers:5001
            - --token-file=/secrets/token
            - --metrics-token-file=/secrets/metrics-token
            - --nearby=false
            - --log-format=json
            - --drain-timeout=20s
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: CAUCUS_STATE_DIR, value: /state}
          ports: [{name: http, containerPort: 5001}]
          startupProbe: # the port opens when the model is trained
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
          lifecycle:
            preStop: # lets the Service drop this pod before its port closes; needs Kubernetes 1.30
              sleep: {seconds: 5}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /state}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: secrets
          secret: {secretName: caucus}
  volumeClaimTemplates: # has the node's key, so a pod is the same member after a restart
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
