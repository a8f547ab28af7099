import ClusterSteps
import ArgumentParser
import ClusterModel
import HTMLReport
import Journal
import RunEngine
import SystemPackage

/// Finds a recorded run and verifies it.
struct RunFinder {
    /// Earlier runs that a report compares with.
    private static let mostEarlier = 10

    private let folder: StateDirectory

    init(_ folder: StateDirectory) { self.folder = folder }

    init(_ options: StateOptions) throws {
        let path = try Surroundings.current().stateDirectory(options.stateDir)
        folder = try StateDirectory.known(at: path)
    }

    func find(_ text: String?) throws -> RecordedRun {
        guard let name = try text ?? folder.runs().last?.text else {
            throw OperatorMessage(.usage, "there are no runs yet", next: "rollbook run RUNBOOK")
        }
        let place = try folder.run(named: name)
        return try JournalReader.verify(place, witnesses: try folder.witnesses(of: place.run))
    }

    /// The last runs of the same runbook on the same cluster before `run`, the newest first.
    func earlier(than run: RecordedRun) throws -> [EarlierRun] {
        guard let begin = run.state.begin else { return [] }
        return try earlier(of: begin.runbook, on: begin.cluster, than: run.folder.run)
    }

    private func earlier(of runbook: String, on cluster: ClusterID, than run: RunID) throws -> [EarlierRun] {
        var found: [EarlierRun] = []
        for id in try folder.runs().reversed() where id < run {
            guard found.count < Self.mostEarlier else { break }
            guard let place = try folder.existingRun(id), let other = JournalReader.begin(of: place),
                other.runbook == runbook, other.cluster == cluster
            else { continue }
            guard let recorded = try? JournalReader.verify(place) else {
                found.append(EarlierRun(run: id, started: nil, duration: nil, verdict: .damaged))
                continue
            }
            found.append(
                EarlierRun(
                    run: id,
                    started: recorded.records.first?.time,
                    duration: recorded.duration,
                    verdict: Verdict(recorded.state)
                )
            )
        }
        return found
    }

    /// The pace of the earlier run of median duration, for estimating the time left; nil if no run was done.
    func pace(for plan: Plan, before run: RunID) -> EarlierPace? {
        let earlier = (try? earlier(of: plan.runbook, on: plan.cluster.id, than: run)) ?? []
        let done = earlier.filter(\.verdict.isDone).sorted { ($0.duration ?? .zero) < ($1.duration ?? .zero) }
        guard !done.isEmpty, let place = try? folder.existingRun(done[done.count / 2].run),
            let recorded = try? JournalReader.verify(place)
        else { return nil }
        return EarlierPace(of: recorded, for: plan.steps.map(\.id))
    }
}

extension RunFinder: EarlierOutputs {
    func outputs(of runbook: String, on cluster: ClusterID, before run: RunID) -> [JSONValue] {
        ((try? earlier(of: runbook, on: cluster, than: run)) ?? []).flatMap {
            (try? JournalReader.verify(folder.folder(of: $0.run)))?.state.steps.values.compactMap(\.output) ?? []
        }
    }
}
