import ClusterModel
import SSHTransport
import TestSupport
import Testing

@testable import RollbookCLI

@Suite("Host keys that somebody vouches for")
struct VouchedHostKeysTests {
    private static let right = OfferedHostKey(key: [0, 0, 0, 1, 65])
    private static let other = OfferedHostKey(key: [0, 0, 0, 1, 66])
    private let host = Cluster.sample(masters: 1, workers: 0, loadBalancers: 0).hosts[0]

    @Test(
        "a line names the host beside the fingerprint, as ssh-keygen prints it or by hand",
        arguments: [
            "NAME PRINT", "PRINT NAME", "256 PRINT root@NAME (ED25519)", "256 PRINT ADDRESS (ED25519)",
            "ADDRESS,x ssh-ed25519 PRINT", "# a comment\n\nNAME\tPRINT\r\n",
        ]
    )
    func lines(line: String) throws {
        let print = HostKeyFingerprint(ofKey: Self.right.key).description
        let text = line.replacing("NAME", with: host.name.text).replacing("ADDRESS", with: host.ssh.address)
            .replacing("PRINT", with: print)
        let vouched = try VouchedHostKeys.fingerprints(text, file: "list")
        #expect(vouched.verdict(on: [Self.other, Self.right], of: host) == .agree([Self.right]))
        #expect(vouched.verdict(on: [Self.other], of: host) == .differ)
        #expect(try VouchedHostKeys.fingerprints("", file: "list").verdict(on: [Self.right], of: host) == .notListed)
    }

    @Test("what is not a valid fingerprint, or nobody's, is refused with its line")
    func wrong() throws {
        let print = HostKeyFingerprint(ofKey: Self.right.key).description
        for (text, event) in [("\nm1", "there is no SHA256 fingerprint"), ("\n\(print)", "no host is named")] {
            let refusal = #expect(throws: OperatorMessage.self) {
                try VouchedHostKeys.fingerprints(text, file: "list")
            }
            #expect(refusal?.place == "list:2")
            #expect(refusal?.event.hasPrefix(event) == true)
        }
    }
}
