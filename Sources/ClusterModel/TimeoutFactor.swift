/// How many times the usual time a slow host gets for its answers.
package enum TimeoutFactor {
    package static let range = 1...20
    /// Overrides the inventory for all hosts; a run that is resumed takes its hosts from its plan, and not from the inventory.
    package static let variable = "ROLLBOOK_TIMEOUT_FACTOR"

    /// What an operator can do about a slow host.
    package static let advice =
        "look at the host's load, or allow more time: raise ssh.timeoutFactor in the inventory; "
        + "for a saved plan or resume, set \(variable)"
}
