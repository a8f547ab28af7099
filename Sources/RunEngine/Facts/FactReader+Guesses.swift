package import ClusterModel

extension FactReader {
    /// What the operator has named with `--ignore`; nothing where facts are read outside of a plan or run.
    package var ignored: IgnoredNames { (try? view(IgnoredNames.self)) ?? IgnoredNames() }
}
