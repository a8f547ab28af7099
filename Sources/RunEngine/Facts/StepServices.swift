import ClusterModel
import Journal
import RemoteShell

/// A bug in Rollbook or in how a step is used; ends with exit code 1.
package struct StepFault: Error, Sendable, Hashable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

/// Services of the admin machine that steps need, such as a backup store, provided by the composition root.
package struct StepServices: Sendable {
    private var entries: [ObjectIdentifier: any Sendable] = [:]

    package init() {}

    package mutating func add<Service: Sendable>(_ service: Service) {
        entries[ObjectIdentifier(Service.self)] = service
    }

    package func get<Service>(_ type: Service.Type) throws -> Service {
        guard let service = entries[ObjectIdentifier(type)] as? Service else {
            throw StepFault("no \(type) was provided to the steps of this run")
        }
        return service
    }
}
