import ArgumentParser

/// `inventory example`: an inventory to start from, for a machine that has only the binary.
struct InventoryExampleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "example",
        abstract: "Print an inventory to start from; contacts no host."
    )

    func run() throws { try Terminal.machineAnswer(Self.text) }

    static let text = """
        # Put your names and addresses in, then: rollbook inventory check FILE
        # Found without --inventory when it is the only file in ./Inventory or /etc/rollbook/inventory.
        format: 1
        cluster:
          id: prod                        # permanent: names the cluster's lock and its folder of backups
          vip: 10.1.1.100                 # what clients connect to; leave it out where there is no load balancer
        ssh:                              # what is left out comes from ~/.ssh/config
          user: root                      # or another, with 'become: sudo'
          identityFile: ~/.ssh/id_ed25519
        masters:
          - { name: master1, address: 10.1.1.101 }
          - { name: master2, address: 10.1.1.102 }
          - { name: master3, address: 10.1.1.103 }
        workers:
          - { name: worker1, address: 10.1.1.201 }
        loadBalancers:                    # HAProxy or nginx, with keepalived
          - { name: lb1, address: 10.1.1.11 }
          - { name: lb2, address: 10.1.1.12 }

        """
}
