import Testing

@testable import ClusterModel

@Suite("Logins in URLs")
struct MaskedLoginsTests {
    @Test(
        "are masked wherever they stand",
        arguments: [
            ("deb http://nodes:hunter@mirror/v1.33/ /", "deb http://***@mirror/v1.33/ /"),
            ("https://token@a/x and redis://:hun@ter@b:1", "https://***@a/x and redis://***@b:1"),
            ("E: Failed to fetch http://a:hun/ter@mirror/x", "E: Failed to fetch http://***@mirror/x"),
        ]
    )
    func masked(text: String, expected: String) {
        #expect(text.withLoginsMasked == expected)
        #expect(!OperatorMessage(.refused, at: text, text, state: text, next: text).description.contains("hun"))
    }

    @Test(
        "other texts stay as they are",
        arguments: ["ssh://ops@host/x", "https://a:8443/b@c", "https://registry/app:1@sha256:00", "ops@example.org 한글"]
    )
    func kept(text: String) { #expect(text.withLoginsMasked == text) }
}
