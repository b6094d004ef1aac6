/// Remembers the connections that closed most recently, because libzmq still delivers the messages that they had sent.
struct ClosedConnections {
    /// What is known of a closed connection.
    struct Record {
        let peer: PeerAddress?
        let acceptedAt: Int64
        let wasCut: Bool
    }

    /// Between this many connections and twice as many are remembered.
    static let generationSize: Int = 4096

    private var recent: [UInt64: Record] = [:]
    private var older: [UInt64: Record] = [:]
    /// For each descriptor, the last connection that closed before its first message had told its number.
    private var unheard: [Int32: Record] = [:]

    subscript(number: UInt64) -> Record? { recent[number] ?? older[number] }

    mutating func add(_ record: Record, number: UInt64) {
        if recent.count >= Self.generationSize {
            older = recent
            recent = [:]
        }
        recent[number] = record
    }

    mutating func add(_ record: Record, unheardOn descriptor: Int32) { unheard[descriptor] = record }

    /// Call it when every message has been read, so that none of those connections can still be heard.
    mutating func forgetUnheard() { if !unheard.isEmpty { unheard = [:] } }

    func hasUnheard(on descriptor: Int32) -> Bool { unheard[descriptor] != nil }

    /// Gives its number to the connection that closed on `descriptor` before it was heard.
    mutating func identify(_ number: UInt64, on descriptor: Int32) {
        add(unheard[descriptor] ?? Record(peer: nil, acceptedAt: .max, wasCut: false), number: number)
    }

    mutating func remove(_ number: UInt64) {
        recent[number] = nil
        older[number] = nil
    }
}
