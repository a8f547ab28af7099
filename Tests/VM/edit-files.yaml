format: 1
runbook: edit-files
summary: Replace two files and create one, for the test of their SELinux labels.
stages:
  - name: Files
    on: masters
    steps:
      - { uses: file.put, with: { path: /etc/containerd/config.toml, content: "# edited\nversion = 2\n" } }
      - { uses: file.edit-line, with: { path: /etc/hosts, line: "10.0.2.99 edited" } }
      - { uses: file.put, with: { path: /etc/hosts.deny, content: "# edited\n" } }
