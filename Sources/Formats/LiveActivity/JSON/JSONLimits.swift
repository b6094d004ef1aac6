/// Limits that bound the work on a hostile document.
public struct JSONLimits: Sendable, Hashable {
    /// The maximum size of a document in bytes. Never above `UInt32.max`.
    public var bytesMax: Int
    /// The maximum nesting depth, at most 1024. A document of one scalar has depth 0.
    public var depthMax: Int
    /// The maximum number of fields in one object. The search for duplicates is quadratic in it at worst.
    public var keysPerObjectMax: Int

    /// The default limits, which suit payloads and protocol headers: 64 KiB, depth 32 and 256 keys per object.
    public static let standard = JSONLimits()
    /// The limits for a node's own reports, such as its status, which has fields for each app.
    package static let nodeReport = JSONLimits(bytesMax: 16 << 20, keysPerObjectMax: 16_384)

    /// Makes limits; out-of-range values are brought into range.
    public init(bytesMax: Int = 65_536, depthMax: Int = 32, keysPerObjectMax: Int = 256) {
        self.bytesMax = min(max(bytesMax, 0), Int(UInt32.max))
        self.depthMax = min(max(depthMax, 0), 1024)
        self.keysPerObjectMax = max(keysPerObjectMax, 0)
    }
}
