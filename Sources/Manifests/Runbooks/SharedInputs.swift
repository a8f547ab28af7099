import ClusterModel
import RunEngine

/// The inputs that several runbooks have, so that one name means one thing; a runbook takes one with `shared: true`.
enum SharedInputs {
    static let all: [RunbookInput] = ofRestores + ofDrains + ofWindows + ofUpgrades + ofNewHosts

    private static let ofRestores = [
        input(
            "backup",
            .backupId,
            "latest",
            "The id of the backup (see `rollbook backups list`), or `latest` for the newest good one that this runbook can use."
        ),
        input("confirm", .string, "no", "The id of the cluster. With any other value, the run changes nothing."),
        input("identity", .file, "", "The age key file, if the backup is encrypted."),
        input("poweredOff", .string, "", "Hosts that you have switched off. The run leaves them out.") {
            $0.leavesOut = "poweredOff"
        },
    ]

    private static let ofDrains = [
        input("drainTimeout", .duration, "10m", "How long the drain of one node may take."),
        input(
            "deleteLocalData",
            .boolean,
            "false",
            "Also evict pods with emptyDir volumes. The data in these volumes is lost."
        ) {
            $0.declaredFlag = "delete-emptydir-data"
        },
        input("allowUnmanaged", .boolean, "false", "Also delete pods that no controller will create again."),
    ]

    private static let ofWindows = [
        input("between", .window, "", "A daily maintenance window in the inventory's time zone, such as 22:00-05:00."),
        input("needs", .duration, "30m", "Start the next host only if this much of the window is left.") {
            $0.declaredFlag = "min-time-left"
        },
    ]

    private static let ofUpgrades = [
        input(
            "then",
            .strings,
            "",
            "The versions to upgrade to afterwards, if you want to choose each patch release yourself."
        ),
        input(IgnoredNames.input, .strings, "", RunbookInput.ignoreSummary),
        input(
            "etcdPatch",
            .imageTag,
            "",
            "The patch release of etcd to install before its next minor version. By default, the oldest that is enough."
        ),
        input("acceptLoss", .strings, "", "Settings that may be lost. The refusal gives their names."),
    ]

    private static let ofNewHosts = [
        input("ignorePreflightErrors", .strings, "", "kubeadm's preflight checks that may fail."),
        input("repository", .url, "", "A mirror of the Kubernetes packages.") {
            $0.declaredFlag = "package-repository"
        },
        input("names", .strings, "", "More names and addresses for the certificate of the API server.") {
            $0.declaredFlag = "apiserver-cert-extra-sans"
        },
    ]

    private static func input(
        _ name: String,
        _ type: ParameterType,
        _ defaultValue: String,
        _ summary: String,
        _ complete: (inout RunbookInput) -> Void = { _ in }
    ) -> RunbookInput {
        var input = RunbookInput(name: name, type: type, defaultValue: defaultValue, summary: summary)
        complete(&input)
        return input
    }

    private static func input(
        _ name: String,
        _ form: InputForm,
        _ defaultValue: String,
        _ summary: String,
        _ complete: (inout RunbookInput) -> Void = { _ in }
    ) -> RunbookInput {
        var input = input(name, form.type, defaultValue, summary, complete)
        input.form = form
        return input
    }
}
