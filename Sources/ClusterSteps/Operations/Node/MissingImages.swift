import ClusterModel
import RunEngine

/// Which of some images a host neither has nor can get.
struct MissingImages: ChangingFact {
    static let name = "host.missing-images"
    let command: RemoteCommand

    /// It is not kept: it may have the password of a proxy.
    private static let sources = Discovery("found_image_sources", Script.discoverImageSources, isKept: false)

    init(among images: [String]) { command = RemoteCommand(Script.missingImages, images).using(Self.sources) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try SectionedOutput(complete: answer).lines("missing")
    }
}

extension FactReader {
    /// Nil unless the registry says that it does not have an image that the host lacks.
    ///
    /// Each list is a request of its own, so that a list which a step also needs is looked up once.
    func lack(of lists: [String]..., on host: HostName) async -> Obstacle? {
        let questions = lists.filter { !$0.isEmpty }.map(MissingImages.init(among:))
        await readAhead(questions.map { FactRequest($0, on: host) })
        var missing: [String] = []
        for question in questions {
            if case .seen(let images) = await look(at: question, on: host) { missing += images }
        }
        guard !missing.isEmpty else { return nil }
        return Obstacle(
            "the registry does not have \(missing.listed)",
            next: "check the version, or put the image into your registry"
        )
    }

    /// Refuses if the host cannot get an image; returns the warning if the operator has ignored that.
    func require(images: [String], on host: HostName) async throws -> [PlannedChange] {
        try warnings(orRefusal: .missingImage, await lack(of: images, on: host))
    }
}
