import Foundation
import Testing

extension LabSuite {
    @Suite("restored objects work")
    struct WorkingObjectsTests {
        private let lab = Lab.here

        @discardableResult
        private func onMaster(_ script: String) async throws -> String {
            try await lab.shell("master1", "export KUBECONFIG=/etc/kubernetes/admin.conf\n" + script)
        }

        /// Installs or upgrades the chart of `scenes/chart`, and waits until it serves this word.
        private func release(_ word: String, by controller: Controller) async throws {
            let helm = try await lab.run("helm").trimmingCharacters(in: .newlines)
            try controller.write(try await onMaster("cat $KUBECONFIG"), to: "kubeconfig")
            let answer = try await controller.bash(
                "\(helm) --kubeconfig kubeconfig upgrade --install --create-namespace -n site site \(lab.scene("chart")) --set word=\(word) --wait",
                deadline: .seconds(300)
            )
            try #require(answer.code == 0, "\(answer)")
            try await expectServing(word)
        }

        private func expectServing(_ word: String) async throws {
            try await onMaster(
                "timeout 60 sh -c 'until curl -s --max-time 2 http://10.77.0.21:30081/ | grep -qx \(word); do sleep 0.5; done'"
            )
        }

        @Test("a namespace that Helm has installed is deleted, restored, serves, and is upgraded by Helm")
        func helm() async throws {
            let controller = try Controller()
            try await release("first", by: controller)
            let managers =
                "kubectl -n site get deploy/web -o jsonpath='{.metadata.managedFields[?(@.operation==\"Apply\")].manager}'"
            try #require(try await onMaster(managers) == "helm", "this Helm applies on the server")
            try await controller.backup()
            try await onMaster("kubectl delete ns/site priorityclass/site --timeout=3m")

            try await controller.run(
                ["objects-restore", "namespace=site"],
                saying: "site: create; deployments.apps/web needs it"
            )
            #expect(try await onMaster("kubectl -n site get deploy/web -o jsonpath='{.status.readyReplicas}'") == "2")
            try await expectServing("first")
            try await controller.expectIdle("objects-restore", "namespace=site")
            try await release("second", by: controller)
        }

        @Test("a workload that cannot start is named in the plan, and the run ends with 13 until it has its pods")
        func notReady() async throws {
            let controller = try Controller()
            try await release("third", by: controller)
            // Its pods keep running, so nothing shows that they could not start again.
            try await onMaster("kubectl -n site delete secret site")
            try await controller.backup()
            try await onMaster("kubectl delete ns/site --timeout=3m")
            let restore = ["objects-restore", "namespace=site"]
            let answer = try await controller.run(
                restore + ["timeout=30s"],
                code: 13,
                saying: "deployments.apps/web has 0 of 2 pods ready"
            )
            #expect(
                answer.errors.contains(#"secret "site" not found"#)
                    && answer.output.contains("secrets/site: is missing"),
                "\(answer)"
            )
            try await controller.run(restore + ["timeout=2s"], code: 13, saying: "has 0 of 2 pods ready")
            try await onMaster("kubectl -n site create secret generic site --from-literal word=third")
            try await controller.run(restore)
            try await expectServing("third")
        }

        @Test(
            "the advice for a claim that is being deleted saves its volume; a busy object does not make the plan stale"
        )
        func terminating() async throws {
            let controller = try Controller()
            try await lab.apply("claim.yaml")
            try await onMaster("kubectl -n files wait pod/user --for=condition=Ready --timeout=3m")
            try await controller.backup()
            try await onMaster("kubectl -n files delete pvc/files --wait=false")
            let refused = try await controller.run(
                ["objects-restore", "namespace=files"],
                code: 4,
                saying: "do not stop any pod"
            )
            try await onMaster(
                String(try #require(refused.errors.firstMatch(of: /kubectl patch pv .*'/), "\(refused)").0)
            )
            try await onMaster(
                "kubectl -n files delete pod/user; kubectl -n files wait pvc/files --for=delete --timeout=1m"
            )

            let plan = ["plan", "objects-restore", "--set", "namespace=files", "--out"]
            try #require(try await controller.process(plan + ["plan.json"]).run().code == 0)
            try await onMaster("kubectl -n files annotate configmap leader renewed=now")
            let applied = try await controller.rollbook("apply", "plan.json", "--yes")
            #expect(applied.code == 0, "\(applied)")
            #expect(try await onMaster("kubectl -n files exec user -- cat /data/starts") == "start\nstart\n")

            try await onMaster("kubectl -n files delete configmap leader")
            try #require(try await controller.process(plan + ["stale.json"]).run().code == 0)
            try await onMaster("kubectl -n files create configmap leader")
            let stale = try await controller.rollbook("apply", "stale.json", "--yes")
            #expect(stale.code == 8 && stale.errors.contains("/configmaps/leader changed"), "\(stale)")
        }

        @Test("what had pods counts, whoever owns it; a disk in use gets no second PV; a free node port is kept")
        func owned() async throws {
            let controller = try Controller()
            try await lab.play("owned-workloads.sh", on: ["master1"], "all")
            try await controller.backup()
            try await onMaster(
                """
                kubectl get pv owned -o yaml | sed 's/^  name: owned/  name: twin/; s|/srv/owned|/srv/owned/|' >/root/twin.yaml
                kubectl delete ns/owned installation/main pv/owned --timeout=3m
                kubectl create -f /root/twin.yaml
                kubectl create service clusterip squatter --tcp=80 --clusterip=10.96.0.77
                """
            )
            let restore = ["objects-restore", "namespace=owned", "timeout=5s"]
            try await controller.run(restore, code: 4, saying: "belongs to the PV twin")
            try await onMaster("kubectl delete pv twin")

            let answer = try await controller.run(restore, code: 13, saying: "databases.owned.lab/main has 0 of 1 pods")
            print(answer.errors)
            #expect(answer.errors.contains("deployments.apps/driver has 0 of 1 pods"), "\(answer)")
            #expect(try await onMaster("kubectl -n owned get service front -o jsonpath='{..nodePort}'") == "30443")
            let owner = try #require(answer.errors.firstMatch(of: /restore it with --objects (\S+\/\w+)/)).1
            try await controller.run(["objects-restore", "--objects", String(owner)])
            try await lab.play("owned-workloads.sh", on: ["master1"], "workloads")
            try await controller.run(restore)
            try await onMaster("kubectl delete ns/owned pv/owned service/squatter --wait=false")
        }
    }
}
