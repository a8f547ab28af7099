extension Controller {
    /// Adds a hook that drains a master on lb1 and lb2, for the layouts whose inventory does not list them.
    func addDrainHook() throws {
        let hook = """
            hooks:
              - name: front
                hosts: masters
                duties: [api]
                before:
                  on: controller
                  run: |
                    \(command(setting: "drain"))
                after:
                  on: controller
                  run: |
                    \(command(setting: "ready"))

            """
        try write(text(of: inventory) + hook, to: "inventory.yaml")
    }

    private func command(setting state: String) -> String {
        let script =
            #"import socket,sys; s=socket.socket(socket.AF_UNIX); s.connect("/run/haproxy/admin.sock"); "#
            + #"s.send(sys.argv[1].encode()+b"\n"); s.recv(9)"#
        let order = "set server k8s-api-backend/$ROLLBOOK_HOST state \(state)"
        return "for lb in lb1 lb2; do \(lab.tool) exec $lb python3 -c '\(script)' \"\(order)\"; done"
    }
}
