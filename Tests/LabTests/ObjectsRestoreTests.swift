import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("restoring objects")
    struct ObjectsRestoreTests {
        private let lab = Lab.here

        @discardableResult
        private func onMaster(_ script: String) async throws -> String {
            try await lab.shell("master1", "set -e; export KUBECONFIG=/etc/kubernetes/admin.conf\n" + script)
        }

        private func waitUntilServing() async throws {
            try await onMaster(
                """
                kubectl -n shop rollout status deploy/web --timeout=3m; kubectl -n shop rollout status sts/db --timeout=3m
                timeout 120 sh -c 'until curl -s --max-time 2 http://10.77.0.21:30080/ | grep -q shop-canary-4711; do sleep 0.5; done'
                """
            )
        }

        private func openShop() async throws -> Controller {
            // The first time, Kubernetes may be faster with the account `default`.
            try? await lab.apply("shop.yaml")
            try await lab.apply("shop.yaml")
            try await waitUntilServing()
            try await onMaster(
                """
                echo '{"apiVersion":"shop.lab/v1","kind":"Offer","metadata":{"name":"winter"},"spec":{"rate":0.25,"text":"겨울 yes"}}' | kubectl -n shop apply -f -
                owner=$(kubectl -n shop get offer winter -o jsonpath='{.metadata.uid}')
                echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"terms","ownerReferences":[{"apiVersion":"shop.lab/v1","kind":"Offer","name":"winter","uid":"'$owner'"}]}}' |
                    kubectl -n shop apply -f -
                """
            )
            let controller = try Controller()
            try await controller.backup()
            return controller
        }

        private func expectNoSecret(in controller: Controller, _ answers: Answer...) async throws {
            let forms = ["shop-canary-4711", Data("shop-canary-4711".utf8).base64EncodedString()]
            let found = try await controller.bash("grep -rl -e \(forms[0]) -e \(forms[1]) state/runs *.json")
            #expect(found.output.isEmpty && !found.errors.contains("state/runs"), "\(found)")
            for answer in answers { #expect(!forms.contains { (answer.output + answer.errors).contains($0) }) }
        }

        @Test("a deleted namespace serves again, with its old volume and address, its CRD and its owners")
        func namespace() async throws {
            let controller = try await openShop()
            let look =
                "kubectl -n shop get svc/web sa/default offer/winter -o jsonpath='{.items[*].spec.clusterIP} {..imagePullSecrets} {..rate} {..text}'"
            let before = try await onMaster(look)
            try await onMaster("kubectl delete ns/shop crd/offers.shop.lab --timeout=3m")

            let plan = try await controller.rollbook(
                "plan",
                "objects-restore",
                "--set",
                "namespace=shop",
                "--out",
                "plan.json"
            )
            #expect(plan.code == 0, "\(plan)")
            for words in [
                "secrets/db: create", "persistentvolumes/shop-data: reserve", "its Deployment makes it again",
                "the data in volumes is not in the backup",
            ] {
                #expect(plan.output.contains(words), "\(words): \(plan)")
            }
            let started = Date.now
            let answer = try await controller.run(["objects-restore", "namespace=shop"])
            try await waitUntilServing()
            Figure.note("objects-restore of a namespace, until it serves", seconds: -started.timeIntervalSinceNow)

            #expect(try await onMaster(look) == before && before.contains("0.25 겨울 yes"))
            #expect(try await lab.shell("worker1", "cat /srv/shop/starts") == "start\nstart\n")
            let uids = try await onMaster(
                "kubectl -n shop get offer/winter sts/db -o jsonpath='{.items[*].metadata.uid}'; echo; "
                    + "kubectl -n shop get cm/terms pvc/data-db-0 -o jsonpath='{..ownerReferences[*].uid}'"
            ).split(separator: "\n")
            #expect(uids.count == 2 && uids[0] == uids[1], "\(uids)")
            let shown = try await controller.rollbook("show")
            #expect(shown.output.contains("offers.shop.lab/winter: create; done"), "\(shown)")
            try await controller.expectIdle("objects-restore", "namespace=shop")

            try await onMaster(
                """
                kubectl delete pv shop-data --wait=false; kubectl patch pv shop-data -p '{"metadata":{"finalizers":null}}'
                kubectl -n shop wait pvc/data-db-0 --for=jsonpath='{.status.phase}'=Lost --timeout=1m
                """
            )
            try await controller.run(["objects-restore", "objects=pv/shop-data"], saying: "gets it back")
            try await onMaster("kubectl -n shop wait pvc/data-db-0 --for=jsonpath='{.status.phase}'=Bound --timeout=1m")
            try await expectNoSecret(in: controller, plan, answer, shown)
        }

        @Test("named objects come back alone, and what differs is replaced only on request")
        func named() async throws {
            let controller = try await openShop()
            try await onMaster(
                """
                kubectl -n shop delete svc/web cm/terms
                kubectl -n shop patch secret db -p '{"stringData":{"word":"changed"}}'
                kubectl -n shop create service nodeport squatter --tcp=80 --node-port=30080
                """
            )
            let names = ["objects-restore", "namespace=shop", "objects=svc/web,Secret/db"]
            let first = try await controller.run(names, code: 13, saying: "because 30080 was not available")
            let word =
                "kubectl -n shop get secret db -o jsonpath='{.data.word}' | base64 -d; kubectl -n shop get cm terms --ignore-not-found"
            #expect(try await onMaster(word) == "changed")
            let second = try await controller.run(names + ["overwrite=true"], code: 13, saying: "30080")
            #expect(try await onMaster(word) == "shop-canary-4711")
            try await expectNoSecret(in: controller, first, second)

            try await controller.run(["objects-restore"], code: 2, saying: "--namespace ")
            try await controller.run(
                ["objects-restore", "namespace=shpo"],
                code: 2,
                saying: "it has no namespaces/shpo"
            )
            try await controller.run(
                ["objects-restore", "objects=deploy/web"],
                code: 2,
                saying: "it is in a namespace"
            )
            try await onMaster("kubectl -n shop delete svc/web svc/squatter")
        }

        @Test("a backup with another CA is used only on request")
        func otherCA() async throws {
            let controller = try Controller()
            try await onMaster("kubectl -n sample create configmap moved")
            try await controller.backup()
            try await onMaster("kubectl -n sample delete configmap moved")
            // A cluster is known by the first CA of the file; with the real one behind it, everything goes on working.
            let file = "/etc/kubernetes/pki/ca.crt"
            try await onMaster("cp -p \(file) /root/ca; cat /etc/kubernetes/pki/front-proxy-ca.crt /root/ca >\(file)")
            let inputs = ["objects-restore", "namespace=sample", "objects=cm/moved"]
            try await controller.run(inputs, code: 11, saying: "--other-ca")
            #expect(try await onMaster("kubectl -n sample get configmap moved --ignore-not-found") == "")
            try await controller.run(inputs + ["otherCA=true"])
            try await onMaster("cat /root/ca >\(file); kubectl -n sample delete configmap moved")
        }

        @Test("a resource waits for its webhook, which is in the same deleted namespace, also across kills")
        func webhook() async throws {
            let controller = try Controller()
            try await controller.backup()
            try await onMaster("kubectl delete ns/sample --timeout=3m")
            let killed = try await controller.rollbook("run", "objects-restore", "--set", "namespace=sample", "--yes") {
                running in
                try await running.line(with: "… deployments.apps/", within: .seconds(120))
                try running.kill()
            }
            let resumed = try await controller.resume()
            #expect(killed.code == -9 && resumed.code == 0, "\(resumed)")
            #expect(try await onMaster("kubectl -n sample get widget first -o jsonpath='{.spec.size}'") == "3")
        }
    }
}
