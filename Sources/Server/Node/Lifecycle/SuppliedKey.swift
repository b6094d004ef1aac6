internal import CarillonAPNs
package import Codes

/// Checks an APNs key for commands that run without a node.
package enum SuppliedKey {
    /// Converts an APNs key in any supported form to standard PEM. Throws for exactly the keys that a node rejects.
    package static func pem(_ bytes: [UInt8], place: String) throws(Fault) -> [UInt8] {
        try ProviderKey(pem: bytes, place: place).privatePEM()
    }
}
