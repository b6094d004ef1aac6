package import Codes

/// How much more data the fullest node of the cluster can take. Replicas cannot refuse a row, so owners check this
/// before they accept new data.
package struct MemoryRoom: Hashable, Sendable {
    /// The most memory that a topic start needs for one device, on the owner and on each replica.
    private static let topicStartBytes: Int = 160

    package static let unlimited: MemoryRoom = MemoryRoom(bytes: .max)

    package let bytes: Int

    package init(bytes: Int) { self.bytes = bytes }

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
