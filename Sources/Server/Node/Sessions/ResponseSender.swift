internal import Messaging

/// Sends responses and receipts over ZeroMQ. For a client that reads a `JoinedFrame`, they wait until `flush`.
struct ResponseSender {
    /// How many receipts were sent, and how many could not be, as when their producer's queue was full.
    struct ReceiptCounts {
        var sent: UInt64 = 0
        var dropped: UInt64 = 0
    }

    private struct Waiting {
        var frame = JoinedFrame()
        var receiptCount: UInt64 = 0

        mutating func add(_ frames: [[UInt8]], isReceipt: Bool) -> Bool {
            guard frame.add(frames) else { return false }
            if isReceipt { receiptCount += 1 }
            return true
        }
    }

    private(set) var receipts = ReceiptCounts()
    private let port: ProducerPort
    /// By routing identity.
    private var waiting: [[UInt8]: Waiting] = [:]

    init(port: ProducerPort) { self.port = port }

    mutating func send(_ frames: [[UInt8]], to identity: [UInt8], isReceipt: Bool) {
        if waiting[identity]?.add(frames, isReceipt: isReceipt) == true { return }
        // What waits goes first, so that the messages keep their order.
        if let full = waiting.removeValue(forKey: identity) { send(full, to: identity) }
        if port.joins(identity), case var next = Waiting(), next.add(frames, isReceipt: isReceipt) {
            return waiting[identity] = next
        }
        count(receipts: isReceipt ? 1 : 0, isSent: port.send(frames, to: identity) == .sent)
    }

    mutating func flush() {
        guard !waiting.isEmpty else { return }
        for (identity, frame) in waiting { send(frame, to: identity) }
        waiting.removeAll(keepingCapacity: true)
    }

    mutating func count(receipts count: UInt64, isSent: Bool) {
        if isSent { receipts.sent += count } else { receipts.dropped += count }
    }

    private mutating func send(_ waiting: Waiting, to identity: [UInt8]) {
        count(receipts: waiting.receiptCount, isSent: port.send(joined: waiting.frame, to: identity) == .sent)
    }
}
