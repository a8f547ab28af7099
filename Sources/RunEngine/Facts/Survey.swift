/// What the facts of many hosts say together, for a check that compares each host with all others.
///
/// It is made once for all decisions on the same facts, so planning stays linear in the number of hosts. A plan cannot
/// rely on the facts that it reads.
package protocol Survey: Sendable {
    init(_ facts: any FactReader) async
}
