import ArgumentParser

/// `complete -- WORDS`: prints what the last word may become, for the scripts of shell completion; contacts no host.
struct CompleteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "complete",
        abstract: "Print the completions of a command line.",
        shouldDisplay: false
    )

    @Argument(parsing: .postTerminator) var words: [String] = []

    func run() throws {
        let candidates = try Completion(words, try Surroundings.current()).candidates
        for candidate in candidates { Terminal.answer(candidate) }
    }
}
