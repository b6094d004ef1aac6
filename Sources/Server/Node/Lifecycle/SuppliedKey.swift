internal import CarillonAPNs
package import CarillonConfiguration
package import Codes

/// Checks an APNs key for commands that run without a node.
package enum SuppliedKey {
    /// Converts an APNs key in any supported form to standard PEM. Throws for exactly the keys that a node rejects.
    package static func pem(_ bytes: [UInt8], place: String) throws(Fault) -> [UInt8] {
        try ProviderKey(pem: bytes, place: place).privatePEM()
    }

    /// Throws if the key of an app that sends to Apple is missing or unusable.
    package static func check(_ settings: Settings) throws(Fault) {
        for app in settings.apps where app.environment != .simulator {
            _ = try ProviderKey.load(for: APNsApp(app, settings))
        }
    }
}
