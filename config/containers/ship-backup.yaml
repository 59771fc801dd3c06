# Values of the chart that copy each new file of the backup to the bucket `backups` of an S3 store.
# The Secret cartwheel-vault has the store's address and keys. See docs/operate/kubernetes.md.
backup:
  enabled: true
  extraContainers:
    - name: ship
      image: docker.io/rclone/rclone
      command:
        - sh
        - -c
        - |
          trap exit TERM
          while true; do # The patterns leave out locks and unfinished files.
              rclone copy --ignore-existing --exclude '.*' --exclude '*.[0-9]*-[0-9]*' /backup/keys vault:backups/cartwheel
              sleep 60 & wait
          done
      envFrom: [{secretRef: {name: cartwheel-vault}}]
      env: [{name: TMPDIR, value: /backup}, {name: RCLONE_CONFIG, value: /dev/null}]
      securityContext: {runAsUser: 7101, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: backup, mountPath: /backup}]
