internal import CarillonAPI
internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// Finds the app of a command.
extension Program {
    static let appOption: CommandOption = .text("app", "APP", "The app. Optional if you may use only one.")
        .variable("CARILLON_APP")

    /// The same name or user may exist in different apps, so there is no default among several.
    func app(_ invocation: Invocation) throws(Fault) -> String {
        if let given = invocation.text("app") { return given }
        let apps: [String] = try appNames(invocation)
        guard apps.count == 1 else {
            throw Fault(.argumentMissing, "specify --app; the cluster has \(apps.joined(separator: ", "))")
        }
        return apps[0]
    }

    /// A channel or activity of the command's app. `name` defaults to the argument NAME.
    func target(
        _ kind: Key.Kind, named name: String? = nil, instance: Int? = nil, _ invocation: Invocation
    ) throws(Fault) -> Target {
        let name = name ?? invocation.argument("NAME") ?? ""
        let number = instance.map { UInt32(clamping: $0) }
        guard let target = Target(app: try app(invocation), kind: kind, name: name, instance: number) else {
            throw Fault(
                .badOptionValue, "the app name must be 1 to 128 bytes, and the \(kind.name) name 1 to 200 bytes")
        }
        return target
    }

    /// The activity in the argument NAME.
    func activity(_ invocation: Invocation) throws(Fault) -> Target { try target(.activity, invocation) }

    /// The apps that the caller may use. For a reader, or from a node older than 0.6, those of the cluster.
    func appNames(_ invocation: Invocation) throws(Fault) -> [String] {
        do throws(Fault) {
            return try ask(invocation) { client throws(Refusal) in
                do throws(Refusal) {
                    let own: [String] = Self.apps(in: try await client.apps())
                    if !own.isEmpty { return own }
                } catch { guard error.nack?.known == .badField else { throw error } }
                return Self.apps(in: try await client.nodeStatus())
            }
        } catch {
            guard error.code == .notAllowed else { throw error }
            guard try RemoteCluster(self, invocation) == nil else {
                throw Fault(.argumentMissing, "specify --app; the node names no app for this token")
            }
            return try settingsToAsk().apps.map(\.name)
        }
    }

    func appNamesOfCluster(_ invocation: Invocation) throws(Fault) -> [String] {
        try ask(invocation) { client throws(Refusal) in Self.apps(in: try await client.nodeStatus()) }
    }

    private static func apps(in document: [UInt8]) -> [String] {
        guard let json = try? JSONValue(parsing: document.span, limits: .nodeReport) else { return [] }
        return Set(StatusReport(json: json).apps.map(\.name)).sorted()
    }
}
