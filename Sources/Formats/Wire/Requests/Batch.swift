import Codes

/// `batch`: many publishes and registrations in one message. Each gets its own response with its own `seq`, as if it
/// had come alone. The batch itself gets a response only if it cannot be read.
///
/// The frames are the tag, the batch's header, and then each item's header, followed by its payloads if it is a
/// `publish`.
public struct Batch: Hashable, Sendable {
    /// One request of a batch, or the fault if it cannot be decoded.
    public typealias Item = Result<ProducerMessage, WireFault>

    /// The batch's own sequence number, which is used only in the `nack` for a batch that cannot be read.
    public var sequence: Int64
    /// The requests in their order: `publish`, `register` and `unregister`.
    public var items: [Item]

    /// Makes a batch.
    public init(sequence: Int64, items: [ProducerMessage]) {
        self.sequence = sequence
        self.items = items.map { .success($0) }
    }

    init(_ header: inout HeaderReader, _ frames: [[UInt8]]) throws(WireFault) {
        sequence = try header.requireSequence()
        let count = Int(try header.require("items", in: 1...Int64(ProducerProtocol.batchItemsMax)))
        // Refuse an overlong batch here, because the listener has already dropped its frames beyond `requestFramesMax`.
        guard frames.count <= ProducerProtocol.batchFramesMax else {
            throw WireFault(
                .malformed, "a batch may have \(ProducerProtocol.batchFramesMax) frames", sequence: sequence)
        }
        items = []
        var next = 2
        while items.count < count {
            guard next < frames.count else {
                throw WireFault(.malformed, "the batch has \(items.count) of \(count) items", sequence: sequence)
            }
            items.append(try Self.item(frames, &next, sequence))
        }
        guard next == frames.count else {
            throw WireFault(.malformed, "\(frames.count - next) frames too many", sequence: sequence)
        }
    }

    private static func item(_ frames: [[UInt8]], _ next: inout Int, _ sequence: Int64) throws(WireFault) -> Item {
        // An item's command determines how many frames it has. If that cannot be read, the whole batch is refused.
        var header = try HeaderReader.open(
            [ProducerProtocol.tag, frames[next]], headerBytesMax: ProducerProtocol.publishHeaderBytesMax)
        guard let command = try header.name("command", limit: 32) else {
            throw WireFault(.badField, "a batch item has no command", field: "command", sequence: sequence)
        }
        let hasPayload = command.elementsEqual("publish".utf8) || Publish.kind(ofPutCommand: command) != nil
        guard hasPayload || command.elementsEqual("register".utf8) || command.elementsEqual("unregister".utf8) else {
            throw WireFault(
                .badField, "a batch may contain only publish, put, end, register and unregister", field: "command",
                sequence: sequence)
        }
        let end = next + (hasPayload ? 2 + header.length(of: "timeline") : 1)
        guard end <= frames.count else {
            throw WireFault(.malformed, "the last publish has no payload frame", sequence: sequence)
        }
        defer { next = end }
        return ProducerMessage.decode([ProducerProtocol.tag] + frames[next..<end])
    }

    func header() -> [UInt8] {
        var header = HeaderWriter(command: "batch")
        header.integer("seq", sequence)
        header.integer("items", Int64(items.count))
        header.finish()
        return header.bytes
    }

    /// The frames of the valid items. In a locally built batch, all items are valid.
    var itemFrames: [[UInt8]] {
        var frames: [[UInt8]] = []
        for case .success(let message) in items { frames += message.frames().dropFirst() }
        return frames
    }
}
