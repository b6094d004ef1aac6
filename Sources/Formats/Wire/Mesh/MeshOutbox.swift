/// Collects a turn's data messages into one frame per peer, which is sent when it is full or the turn ends.
public struct MeshOutbox: Sendable {
    private struct Outgoing {
        var member: Member
        /// The frame's header. A message with a different header starts a new frame.
        var header: MeshHeader
        var writer: DataFrameWriter
        /// Numbers of the requests in the frame.
        var requests: [UInt64] = []
    }

    private var outgoing: [Outgoing] = []
    private var places: [NodeID: Int] = [:]
    private var dirty: [Int] = []
    /// Messages that no frame can hold.
    public private(set) var tooLarge: UInt64 = 0
    /// Requests that could not be sent, to be taken by the owner of the outbox.
    public private(set) var unsent: [UInt64] = []

    /// Makes an empty outbox.
    public init() {}

    /// Adds a message; `send` gets frames that are full and says whether they left. `header` is made for the member.
    public mutating func add(
        _ message: DataMessage, to member: Member, header: MeshHeader, send: (Member, [UInt8]) -> Bool
    ) {
        let place = place(of: member, header)
        if outgoing[place].header != header {
            if !outgoing[place].writer.isEmpty { leave(place, send) }
            outgoing[place].header = header
            outgoing[place].member = member
        }
        if outgoing[place].writer.isEmpty {
            outgoing[place].writer.reset(header)
            dirty.append(place)
        }
        var result = outgoing[place].writer.append(message)
        if result == .full {
            leave(place, send)
            outgoing[place].writer.reset(header)
            result = outgoing[place].writer.append(message)
        }
        if case .forward(let forward) = message { outgoing[place].requests.append(forward.request) }
        if result == .tooLarge { tooLarge += 1 }
    }

    private mutating func place(of member: Member, _ header: MeshHeader) -> Int {
        if let known = places[member.id] { return known }
        places[member.id] = outgoing.count
        outgoing.append(Outgoing(member: member, header: header, writer: DataFrameWriter(header)))
        return outgoing.count - 1
    }

    private mutating func leave(_ place: Int, _ send: (Member, [UInt8]) -> Bool) {
        if !send(outgoing[place].member, outgoing[place].writer.bytes) { unsent += outgoing[place].requests }
        outgoing[place].requests.removeAll(keepingCapacity: true)
        outgoing[place].writer.reset(outgoing[place].header)
    }

    /// The requests that could not be sent since the last time.
    public mutating func takeUnsent() -> [UInt64] {
        defer { unsent.removeAll() }
        return unsent
    }

    /// Sends what was added since the last time.
    public mutating func flush(send: (Member, [UInt8]) -> Bool) {
        for place in dirty where !outgoing[place].writer.isEmpty { leave(place, send) }
        dirty.removeAll(keepingCapacity: true)
    }

    /// Forgets the memory kept for nodes that are not wanted any more. After `flush`.
    public mutating func keep(only isWanted: (NodeID) -> Bool) {
        guard dirty.isEmpty, outgoing.contains(where: { !isWanted($0.member.id) }) else { return }
        outgoing.removeAll { !isWanted($0.member.id) }
        places = [:]
        for place in outgoing.indices { places[outgoing[place].member.id] = place }
    }
}
