public import Wire

/// The newest receipts of one caller, so that a stream that was cut can resume where it ended. Older receipts are
/// forgotten, and the stream then says that some may be missing.
///
/// `receipts` holds at most `capacity` entries, with consecutive numbers that end at `last`.
public struct ReceiptMemory: Sendable {
    /// The maximum number of receipts kept for one caller.
    public static let capacity = 256

    /// The ID of this run of the node process, and the prefix of every SSE event ID. Receipt numbers of different runs
    /// are not comparable.
    private let run: String
    private var receipts: [(number: UInt64, event: [UInt8])] = []
    private var last: UInt64 = 0

    /// Creates an empty memory for this run of the node.
    public init(run: String) { self.run = run }

    /// Stores a receipt and returns it as a server-sent event.
    public mutating func add(_ receipt: GatewayMessage) -> [UInt8] {
        last += 1
        let event =
            Array("event: receipt\nid: \(run)-\(last)\ndata: ".utf8) + APIRequest.body(receipt) + Array("\n\n".utf8)
        if receipts.count == Self.capacity { receipts.removeFirst() }
        receipts.append((last, event))
        return event
    }

    /// Returns the first bytes of a receipt stream: the stored receipts after `id`, the client's `Last-Event-ID`. If
    /// `id` is unknown or too old, that is a `gap` event and all stored receipts. An empty `id` replays nothing, but is
    /// sent an ID to resume from, in case the stream is cut before its first receipt.
    public func beginning(after id: String) -> [UInt8] {
        guard !id.isEmpty else { return Array(": receipts\nid: \(run)-\(last)\n\n".utf8) }
        let parts = id.split(separator: "-")
        guard parts.count == 2, parts[0] == run, let number = UInt64(parts[1]), number <= last,
            number + 1 >= receipts.first?.number ?? last + 1
        else { return Self.gap + receipts.flatMap(\.event) }
        return receipts.filter { $0.number > number }.flatMap(\.event)
    }

    private static let gap = Array(
        "event: gap\ndata: {\"text\":\"receipts may be missing: query the status of pending events\"}\n\n"
            .utf8)
    /// A keep-alive comment for an idle stream, so that both sides notice a lost connection.
    public static let pulse = Array(":\n\n".utf8)
}
