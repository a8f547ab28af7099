import ClusterModel
import RunEngine
import Testing

@testable import ClusterSteps

@Suite("The images that a new node needs")
struct KubeadmImagesTests {
    @Test("are those that kubeadm-config pins, each with its own repository")
    func pinned() throws {
        let known = BlockYAML(
            """
            dns:
              imageRepository: mirror.example/dns
            etcd:
              local:
                dataDir: /var/lib/etcd
                imageTag: 3.5.30-0
            imageRepository: mirror.example
            kubernetesVersion: v1.33.4
            """
        )
        let lines = try KubeadmImages(known, registry: "unused").configuration.lines
        #expect(
            lines.suffix(4) == [
                "kubernetesVersion: v1.33.4", #"imageRepository: "mirror.example""#,
                #"etcd: { local: { imageTag: "3.5.30-0" } }"#, #"dns: { imageRepository: "mirror.example/dns" }"#,
            ]
        )
    }

    @Test("a whole image name is not a tag")
    func wrongTag() throws {
        try KubeadmImages.requireTags(in: ["etcdImageTag": .string("3.5.30-0"), "corednsImageTag": .string("")])
        #expect(throws: OperatorMessage.self) { try KubeadmImages.requireTags(in: ["etcdImageTag": .string("etcd:3")]) }
    }
}
