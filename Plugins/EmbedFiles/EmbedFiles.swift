import Foundation
import PackagePlugin

/// Builds a target's shell scripts and runbooks into the program, so that adding one takes no list: see embed.awk.
@main
struct EmbedFiles: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) -> [Command] {
        let all = target.sourceModule?.sourceFiles.map(\.url) ?? []
        let files = all.filter { ["py", "sh", "yaml"].contains($0.pathExtension) }
        let program = context.package.directoryURL.appending(path: "Plugins/embed.awk")
        let output = context.pluginWorkDirectoryURL.appending(path: "EmbeddedFiles.swift")
        let options = ["-v", "root=\(target.directoryURL.path)", "-v", "output=\(output.path)", "-f", program.path]
        return [
            .buildCommand(
                displayName: "Embedding the files of \(target.name)",
                executable: URL(filePath: "/usr/bin/awk"),
                arguments: options + files.map(\.path).sorted(),
                inputFiles: files + [program],
                outputFiles: [output]
            )
        ]
    }
}
