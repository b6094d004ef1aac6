internal import CLinux
internal import CarillonConfiguration
internal import CarillonTelemetry
internal import Codes
internal import Loops

/// Waits for the provider key and the certificate authority that the APNs simulator creates at its first start. A node
/// that is started together with the simulator needs them.
enum SimulatorFiles {
    private static let waitMilliseconds: Int64 = 15_000

    /// Waits up to 15 s for the simulator's key and CA files to exist. After that it returns anyway, and the node's
    /// startup reports what is missing.
    static func wait(_ settings: Settings, log: Logger) {
        let missing = missing(settings)
        guard let first = missing.first else { return }
        log.notice("waiting for the APNs simulator to create its key and CA", ["path": .string(first)])
        let deadline = Clock.bootMilliseconds() + waitMilliseconds
        while !Self.missing(settings).isEmpty, Clock.bootMilliseconds() < deadline { poll(nil, 0, 50) }
    }

    /// Whether files are missing that the node's own simulator will make when the node starts.
    static func areMadeAtStart(_ settings: Settings) -> Bool {
        let paths = missing(settings)
        let directory = settings.simulator.credentialsDirectory + "/"
        return settings.simulator.startsWithNode && !paths.isEmpty && paths.allSatisfy { $0.hasPrefix(directory) }
    }

    private static func missing(_ settings: Settings) -> [String] {
        let apps = settings.apps.filter { $0.environment == .simulator }
        let authorities = apps.map { settings.environments[$0.environment].caFile }
        return (apps.map(\.keyFile) + apps.map(\.fcmKeyFile) + authorities).filter {
            !$0.isEmpty && access($0, F_OK) != 0
        }
    }
}
