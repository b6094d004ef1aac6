/// Where a channel ID is valid: for one bundle ID in one APNs environment.
///
/// `ChannelCatalog` stores one scope for each app, in a row that releases up to 0.2 replicate but do not read.
package struct ChannelScope: Hashable, Sendable {
    /// The value that is stored while an app's channels may belong to several scopes. It differs from every scope's
    /// `row`.
    package static let mixedRow: [UInt8] = [0]
    /// The first byte of the key of a scope's row. It sets the row apart from those of channels, whose keys never begin
    /// with it.
    private static let mark: UInt8 = 254

    /// The value of the scope's row: the environment and the bundle ID. It is only compared, never parsed.
    package let row: [UInt8]
    package let isSimulator: Bool

    package init(environment: String, bundleID: String, isSimulator: Bool) {
        row = Array("\(environment) \(bundleID)".utf8)
        self.isSimulator = isSimulator
    }

    /// The key of the row that stores an app's scope.
    package static func key(app: String) -> [UInt8] { [mark] + app.utf8 }
}
