# A witness on Kubernetes, for a cluster outside of it: see docs/deploying.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: drcm-witness
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 2Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: drcm-witness
spec:
  # Two copies would vote twice.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: drcm-witness
  template:
    metadata:
      labels:
        app: drcm-witness
    spec:
      # The keep_alive_ip of the witness is an address of this machine.
      hostNetwork: true
      nodeSelector:
        kubernetes.io/hostname: witness.example.com
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 65532
        # Otherwise each start would let the group write the key, which drcmd refuses.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: witness
          image: localhost/drcm-witness:VERSION
          imagePullPolicy: IfNotPresent
          args: [--node, witness]
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          # No limit for the processor: a witness that is throttled counts as dead.
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: run, mountPath: /run }
            - { name: seed, mountPath: /seed, readOnly: true }
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: drcm-witness
        - name: run
          emptyDir: {}
        - name: seed
          secret:
            secretName: drcm-witness
            optional: false
