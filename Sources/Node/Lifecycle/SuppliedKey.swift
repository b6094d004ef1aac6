internal import APNs
public import Codes

/// Checks an APNs key for commands that run without a node.
public enum SuppliedKey {
    /// The key as standard PEM. Accepts and rejects exactly what a node does.
    public static func pem(_ bytes: [UInt8], place: String) throws(Fault) -> [UInt8] {
        try ProviderKey(pem: bytes, place: place).privatePEM()
    }
}
