package import Codes

/// How much more data the fullest node of the cluster can take. Replicas cannot refuse a row, so owners check this
/// before they accept new data.
package struct MemoryRoom: Hashable, Sendable {
    /// The most memory that a topic start needs for one device, on the owner and on each replica.
    private static let topicStartBytes: Int = 160

    package static let unlimited = MemoryRoom(bytes: .max)

    package let bytes: Int
    /// The part of `bytes` that may be used beyond the default limits. It ends before memory is reported as short,
    /// which leaves room for the work within those limits.
    private let spareBytes: Int

    package init(bytes: Int, spareBytes: Int = 0) {
        self.bytes = bytes
        self.spareBytes = spareBytes
    }

    /// How many more items an app that has `count` may add beyond a default limit of `most`. It may have half of that
    /// limit whatever others have, and otherwise three times what is still spare. So no app takes all, and busy apps
    /// tend towards equal shares as their activities are forgotten.
    package func headroom(of capacity: Capacity, beyond most: Int, holding count: Int) -> Int {
        max(0, most / 2 - count, (3 * (spareBytes / capacity.bytesEach) - count) / 4)
    }

    /// The fault with which to refuse a new device, token, key or start; nil while there is memory left.
    package var refusal: Fault? { bytes > 0 ? nil : Fault(.memoryLimit) }

    /// The fault with which to refuse a topic start for this many devices; nil if it fits. The check is made in
    /// advance, because the memory for each device is allocated only after the ack.
    package func refusal(ofStartFor devices: Int) -> Fault? {
        guard bytes > 0, devices > bytes / Self.topicStartBytes else { return refusal }
        let needed: Int = (devices * Self.topicStartBytes) >> 20
        let detail: String =
            "Starting \(devices) devices needs \(needed + 1) MiB, but a node has \(bytes >> 20) MiB left"
        return Fault(.memoryLimit, detail)
    }
}
