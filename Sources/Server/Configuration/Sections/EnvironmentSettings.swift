/// `[environment.…]`: how to reach APNs in one environment.
package struct EnvironmentSettings: Sendable, Hashable {
    /// The APNs host for pushes to device tokens.
    package var sendHost = ""
    /// Port of device pushes and broadcasts.
    package var sendPort = 443
    /// Host of broadcasts; empty: `sendHost`.
    package var broadcastHost = ""
    /// The APNs host for creating, listing and deleting channels.
    package var manageHost = ""
    /// Port of channel management.
    package var managePort = 443
    /// The path of a PEM file with the trusted CA certificates; empty to use the system's trust store.
    package var caFile = ""
    /// The name that the server's certificate must carry; empty to expect the name of the host being connected to.
    package var serverName = ""

    /// Creates settings without hosts. Use `preset` for working ones.
    package init() {}

    /// The default hosts and ports of an environment (Docs/APNs.md 1.1).
    package static func preset(_ environment: PushEnvironment) -> EnvironmentSettings {
        var settings = EnvironmentSettings()
        switch environment {
        case .simulator:
            settings.sendHost = "127.0.0.1"
            settings.sendPort = 7443
            settings.manageHost = "127.0.0.1"
            settings.managePort = 7444
            settings.caFile = "data/simulator/ca.pem"
            settings.serverName = "localhost"
        case .sandbox:
            settings.sendHost = "api.sandbox.push.apple.com"
            settings.manageHost = "api-manage-broadcast.sandbox.push.apple.com"
            settings.managePort = 2195
        case .production:
            settings.sendHost = "api.push.apple.com"
            settings.manageHost = "api-manage-broadcast.push.apple.com"
            settings.managePort = 2196
        }
        return settings
    }
}

extension EnvironmentSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .text("send_host", \.sendHost, .host, "APNs host for device pushes."),
        .integer(
            "send_port", \.sendPort, 1...65535,
            "Port for device pushes and broadcasts. Apple also accepts device pushes on 2197."),
        .text(
            "broadcast_host", \.broadcastHost, .optionalHost,
            "APNs host for broadcasts. Empty uses send_host. Apple documents two hosts (Docs/APNs.md 1.1)."),
        .text("manage_host", \.manageHost, .host, "APNs host for channel management."),
        .integer("manage_port", \.managePort, 1...65535, "Port for channel management."),
        .path(
            "ca_file", \.caFile, "Trusted CA certificates in PEM. Empty uses the system trust store.", optional: true),
        .text(
            "server_name", \.serverName, .optionalHost,
            "Name to verify in the server's certificate. Empty uses the host name."),
    ]
}
