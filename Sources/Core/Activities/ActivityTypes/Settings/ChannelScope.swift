/// Where a channel ID is valid: for one bundle ID in one APNs environment.
///
/// The catalogue stores one scope for each app, in a row that releases up to 0.2 replicate but do not read.
package struct ChannelScope: Hashable, Sendable {
    /// The row of an app whose channels may belong to several scopes. It equals no scope's row.
    package static let mixedRow: [UInt8] = [0]
    /// First byte of the row's key. No name's key starts with it.
    private static let mark: UInt8 = 254

    /// The stored form. It is only ever compared.
    package let row: [UInt8]
    package let isSimulator: Bool

    /// Creates the scope of an app's settings.
    package init(environment: String, bundleID: String, isSimulator: Bool) {
        row = Array("\(environment) \(bundleID)".utf8)
        self.isSimulator = isSimulator
    }

    /// The key of an app's row.
    package static func key(app: String) -> [UInt8] { [mark] + app.utf8 }
}
