import ClusterModel
import Testing

@Suite("The way from one containerd to another")
struct ContainerdRouteTests {
    @Test(
        "it is the shortest supported one, or else goes through every release that can be had",
        arguments: [
            ("1.6.20", "2.0.6", "1.7.24 2.0.6", "2.0.6", true),
            ("1.6.20", "2.3.4", "1.7.24 1.7.28 2.0.6 2.1.9 2.2.5 2.3.4", "1.7.28 2.3.4", true),
            ("1.7.24", "2.2.1", "1.7.28 2.0.6 2.1.9 2.2.1 2.2.5", "2.0.6 2.1.9 2.2.1", true),
            ("2.1.5", "2.1.9", "2.1.7 2.1.9", "2.1.9", true),
            ("1.6.20", "2.2.5", "1.7.28 2.1.9 2.2.5", "1.7.28 2.1.9 2.2.5", false),
            ("2.0.6", "2.2.5", "2.2.5", "2.2.5", false),
        ]
    )
    func route(installed: String, destination: String, offered: String, stops: String, isSupported: Bool) throws {
        let route = ContainerdRoute(
            from: try #require(ProgramVersion(installed)),
            to: try #require(ProgramVersion(destination)),
            offered: offered.split(separator: " ").compactMap { ProgramVersion($0) }
        )
        #expect(route.steps.map(\.to.description).joined(separator: " ") == stops)
        #expect(route.steps.map(\.isSupported).contains(false) != isSupported)
    }

    @Test("a release admits its patches, and a patch only itself")
    func wanted() throws {
        let (release, patch) = (
            try #require(ContainerdRoute.Wanted("2.1")), try #require(ContainerdRoute.Wanted("v2.1.5"))
        )
        #expect(release.admits(ProgramVersion(2, 1, 9)) && !release.admits(ProgramVersion(2, 10, 0)))
        #expect(patch.admits(ProgramVersion(2, 1, 5)) && !patch.admits(ProgramVersion(2, 1, 9)))
        #expect(["2", "2.x", "2.1.9-1", ""].compactMap(ContainerdRoute.Wanted.init).isEmpty)
    }
}
