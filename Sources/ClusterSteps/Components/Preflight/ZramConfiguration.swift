/// Which devices zram-generator makes at boot, and turns on as swap.
///
/// One main file counts, the first of `/etc`, `/usr/local/lib`, `/usr/lib` and `/run`; behind it the drop-ins by their names, of which each
/// counts in the first of these folders, and may be empty to hide others. Source: zram-generator.conf(5).
struct ZramConfiguration {
    /// The device and the last file that configures it, by device.
    let swaps: [(device: String, file: String)]

    /// Reads files as `file PATH`, then `line TEXT` for each of its lines, in the order of the folders.
    init(_ lines: [String]) {
        var files: [(path: String, lines: [Substring])] = []
        for line in lines {
            if line.hasPrefix("file ") { files.append((String(line.dropFirst(5)), [])) }
            if line.hasPrefix("line "), !files.isEmpty { files[files.count - 1].lines.append(line.dropFirst(5)) }
        }
        var counted: [String: (path: String, lines: [Substring])] = [:]
        for file in files {
            let parts = file.path.split(separator: "/")
            // The main file comes before all drop-ins, whatever they are called.
            let name = parts.dropLast().last == "zram-generator.conf.d" ? String(parts.last ?? "") : ""
            if counted[name] == nil { counted[name] = file }
        }
        var devices: [String: (file: String, options: [String: String])] = [:]
        for (_, file) in counted.sorted(by: { $0.key < $1.key }) {
            var device: String?
            for line in file.lines.map({ $0.filter { !$0.isWhitespace } })
            where !line.hasPrefix("#") && !line.hasPrefix(";") {
                if line.hasPrefix("["), line.hasSuffix("]") {
                    device = line.hasPrefix("[zram") ? String(line.dropFirst().dropLast()) : nil
                    if let device { devices[device] = (file.path, devices[device]?.options ?? [:]) }
                } else if let device, let equals = line.firstIndex(of: "=") {
                    devices[device]?.options[String(line[..<equals])] = String(line[line.index(after: equals)...])
                }
            }
        }
        swaps = devices.filter { _, found in
            found.options["zram-size"] != "0" && found.options["mount-point"] == nil
                && found.options["fs-type", default: "swap"] == "swap"
        }.map { ($0.key, $0.value.file) }.sorted { $0.0 < $1.0 }
    }
}
