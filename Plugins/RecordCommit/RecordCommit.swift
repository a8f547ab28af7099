import Foundation
import PackagePlugin

/// Builds the checkout's commit into the program: see record-commit.
@main
struct RecordCommit: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) -> [Command] {
        let root = context.package.directoryURL
        let folder = context.pluginWorkDirectoryURL
        return [
            .prebuildCommand(
                displayName: "Recording the commit",
                executable: URL(filePath: "/bin/sh"),
                arguments: [root.appending(path: "Plugins/record-commit").path, root.path, folder.path],
                outputFilesDirectory: folder
            )
        ]
    }
}
