# Scrapes three nodes on this machine, and evaluates the alert rules. See docs/MONITORING.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The rules and the dashboard rely on this job name, and tell clusters apart by the label "cluster".
  - job_name: quorate
    static_configs:
      # The "http" address of every node.
      - targets: ["127.0.0.1:7101", "127.0.0.1:7102", "127.0.0.1:7103"]
        labels:
          cluster: main

    # For nodes with TLS. If they have an access policy, it must give this certificate the role "reader".
    # scheme: https
    # tls_config:
    #   ca_file: ca.crt
    #   cert_file: prometheus.crt
    #   key_file: prometheus.key

# Without an Alertmanager, alerts are shown but not sent.
# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["127.0.0.1:9093"]
