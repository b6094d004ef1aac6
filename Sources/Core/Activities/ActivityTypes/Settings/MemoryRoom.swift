package import Codes

/// How much more data the fullest node of the cluster can take. Replicas cannot refuse a row, so owners check this
/// before they accept new data.
package struct MemoryRoom: Hashable, Sendable {
    /// What a start record of a topic costs on its owner and on each replica, at most.
    private static let topicStartBytes: Int = 160

    package static let unlimited: MemoryRoom = MemoryRoom(bytes: .max)

    package let bytes: Int

    package init(bytes: Int) { self.bytes = bytes }

    /// The refusal of a new device, token, key or start; nil while there is room.
    package var refusal: Fault? { bytes > 0 ? nil : Fault(.memoryLimit) }

    /// The refusal of a topic start, whose records are added after its ack.
    package func refusal(ofStartFor devices: Int) -> Fault? {
        guard bytes > 0, devices > bytes / Self.topicStartBytes else { return refusal }
        let needed: Int = (devices * Self.topicStartBytes) >> 20
        let detail: String =
            "Starting \(devices) devices needs \(needed + 1) MiB, but a node has \(bytes >> 20) MiB left"
        return Fault(.memoryLimit, detail)
    }
}
