internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// Finds the app of a command for which `--app` is optional.
extension Program {
    static let appOption: CommandOption = .text("app", "APP", "Required if the cluster has several apps.")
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

    /// The activity in the argument NAME.
    func activity(_ invocation: Invocation, instance: Int? = nil) throws(Fault) -> Target {
        let (name, number) = (invocation.argument("NAME") ?? "", instance.map { UInt32(clamping: $0) })
        guard let target = Target(app: try app(invocation), kind: .activity, name: name, instance: number) else {
            throw Fault(.badOptionValue, "the app name must be 1 to 128 bytes, and the activity name 1 to 200 bytes")
        }
        return target
    }

    func appNames(_ invocation: Invocation) throws(Fault) -> [String] {
        let status: [UInt8]
        do throws(Fault) {
            status = try ask(invocation) { client throws(Refusal) in try await client.nodeStatus() }
        } catch {
            guard error.code == .notAllowed else { throw error }
            guard try RemoteCluster(self, invocation) == nil else {
                throw Fault(.argumentMissing, "specify --app; a producer's token cannot list the cluster's apps")
            }
            return try settingsToAsk().apps.map(\.name)
        }
        let entries: [JSONValue] = (try? JSONValue(parsing: status.span))?["apps"]?.array ?? []
        return Set(entries.compactMap { $0["app"]?.string }).sorted()
    }
}
