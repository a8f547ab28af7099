import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("the addresses of pods after a restore")
    struct PodAddressTests {
        private let lab = Lab.here

        /// Gives every pod of a node a new network, as a reboot does; the lab's pause image runs `sleep`.
        private static let newNetworks = """
            pids=$(pgrep -fx 'sleep 2147483647')
            for pid in $pids; do [ "$(readlink /proc/$pid/ns/net)" = "$(readlink /proc/1/ns/net)" ] || kill -9 "$pid"; done
            """

        @Test("of two nodes whose pods got new addresses, the one is named whose leases were in the restored data")
        func named() async throws {
            let controller = try Controller()
            // The lab has no Calico, so host-local stands in for its IPAM plugin under that name.
            try await lab.shell(
                "worker1",
                """
                for folder in /opt/cni/bin /usr/lib/cni; do [ ! -e $folder/host-local ] || ln -sf host-local $folder/calico-ipam; done
                sed -i s/host-local/calico-ipam/ /etc/cni/net.d/*.conflist
                """
            )
            try await controller.backup()
            for worker in ["worker1", "worker2"] { try await lab.shell(worker, Self.newNetworks) }
            try await Task.sleep(for: .seconds(20))
            try await controller.waitUntilWell()

            let answer = try await controller.run(
                ["etcd-restore", "--backup", "latest", "--confirm", "lab"],
                saying: "repair worker1: the pod "
            )
            print(answer.output)
            #expect(
                (answer.output + answer.errors).contains("calico-ipam can give that address to another pod"),
                "\(answer)"
            )
            #expect(try await controller.rollbook("show").output.contains("worker1: "))
            try await lab.shell("worker1", "sed -i s/calico-ipam/host-local/ /etc/cni/net.d/*.conflist")
            try await lab.heal()
        }
    }
}
