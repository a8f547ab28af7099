/// The package managers that package-queries.sh supports, named after their binaries.
enum PackageTool: String, Codable, Sendable, Hashable {
    case apt = "apt-get"
    case dnf, zypper
}
