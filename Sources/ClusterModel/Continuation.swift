/// How a run goes on after a step's failure.
///
/// A step cannot know whether the run will be held or will end, so it names no command. The engine words this when the run stops.
package enum Continuation: Sendable, Hashable {
    /// The step runs again; `when` is put before the command.
    case resume(when: String = "after fixing the cause", or: Alternative? = nil)
    /// A repetition would fail in the same way, so the run is rolled back before the operator follows the advice.
    case abandon

    /// What an operator can do with a held run besides repeating the step; `why` begins the sentence, such as "To skip it".
    package enum Alternative: Sendable, Hashable {
        case ignore(String, why: String)
        case abandon(why: String)
    }
}
