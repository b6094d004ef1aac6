internal import CLinux
internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonTerminal
internal import Codes
internal import Messaging

/// `carillon doctor` on a machine that has the cluster's URL, but none of its files.
enum DoctorAway {
    /// It counts as a failure, because scripts revoke an APNs key once `doctor` passes.
    static let finding = DoctorDiagnosis(
        .configuration, .failed, "Keys and APNs were not checked, because this machine has no node's files",
        remedy: "Run carillon doctor on a node. In a container: docker exec carillon carillon doctor")

    /// Nil if there is a configuration to check. Otherwise the status that the failing checks of this machine have.
    static func exitStatus(_ program: Program, _ invocation: Invocation) -> ExitStatus? {
        guard invocation.origin("config") == .fallback, (try? RemoteCluster(program, invocation)) != nil else {
            return nil
        }
        guard access(program.configPath, F_OK) == 0 else { return .config }
        guard let settings = try? program.load().get().settings, isUnusedExample(settings) else { return nil }
        return .failed
    }

    /// The clone has an example for the simulator, which says nothing about a remote cluster.
    private static func isUnusedExample(_ settings: Settings) -> Bool {
        !settings.cluster.insecure && settings.apps.allSatisfy { $0.environment == .simulator }
            && settings.nodes.allSatisfy { (try? CertificateFiles(settings, .node, $0.name).publicKeys()) == nil }
    }
}
