/// The package managers that package-queries.sh knows, by their programs.
enum PackageTool: String, Codable, Sendable, Hashable {
    case apt = "apt-get"
    case dnf, zypper
}
