internal import CarillonAPNs
package import Codes

/// Checks an APNs key for commands that run without a node.
package enum SuppliedKey {
    /// The key as standard PEM. Accepts and rejects exactly what a node does.
    package static func pem(_ bytes: [UInt8], place: String) throws(Fault) -> [UInt8] {
        try ProviderKey(pem: bytes, place: place).privatePEM()
    }
}
