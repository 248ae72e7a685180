# /etc/grafana/provisioning/dashboards/drcm.yml; cluster.json and clusters.json go to the directory that it names.
apiVersion: 1
providers:
  - name: drcm
    folder: drcm
    type: file
    options:
      path: /var/lib/grafana/dashboards/drcm
