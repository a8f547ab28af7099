import ClusterModel

extension Planner {
    /// Gates that are only waited for are not evaluated: they have no occasion yet.
    ///
    /// A gate with several findings is in the plan once for each, so that each keeps its own next step.
    func gates(_ calls: [ResolvedGate], evaluate occasion: GateOccasion?) async throws -> [PlannedGate] {
        // Gates only read, and spend most of their time waiting for one host after another.
        let verdicts = await calls.concurrentMap { call -> GateVerdict? in
            guard let occasion else { return nil }
            let reader = RecordingFactReader(cluster: cluster, cache: facts, views: views)
            return await Self.verdict(of: call.gate, reader, on: occasion)
        }
        var planned: [PlannedGate] = []
        for (call, verdict) in zip(calls, verdicts) {
            func add(detail: String? = nil, closed: OperatorMessage? = nil, isFinal: Bool = false, _ remarks: [String])
            {
                planned.append(
                    PlannedGate(
                        kind: call.kind,
                        parameters: call.parameters,
                        detail: detail,
                        remarks: remarks,
                        closed: closed?.completed(place: call.kind),
                        isFinal: isFinal ? true : nil
                    )
                )
            }
            switch verdict {
            case nil: add([])
            case .open(let text, let remarks): add(detail: text, remarks)
            case .closed(let message): add(closed: message, [])
            case .refused(let message): add(closed: message, isFinal: true, [])
            case .findings(let messages, let isFinal, let remarks):
                for (index, message) in messages.enumerated() {
                    add(closed: message, isFinal: isFinal, index == messages.count - 1 ? remarks : [])
                }
            }
        }
        return planned
    }

    /// A gate's verdict; a fact it cannot read closes it.
    static func verdict(
        of gate: any Gate,
        _ reader: any FactReader,
        on occasion: GateOccasion
    ) async -> GateVerdict {
        let watch = TroubleWatch(reader)
        do {
            return watch.marking(try await gate.evaluate(watch, on: occasion).withLoginsMasked)
        } catch let failure as FactFailure {
            return .closed(watch.marking(failure.message))
        } catch let failure as any OperatorMessageConvertible {
            return .closed(watch.marking(failure.operatorMessage))
        } catch {
            return .closed(OperatorMessage(.fault, "\(error)"))
        }
    }
}
