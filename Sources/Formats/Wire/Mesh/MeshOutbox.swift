/// Collects a turn's data messages into one frame per peer, which is sent when it is full or the turn ends.
///
/// Messages to one peer are sent in the order in which they were added. `positions` maps each peer to its index in
/// `outgoing`, and `dirty` contains the index of every frame that has messages. If a frame cannot be sent, its messages
/// are dropped and its forwarded requests are listed in `unsent`.
public struct MeshOutbox: Sendable {
    private struct Outgoing {
        var member: Member
        /// The frame's header. A message with a different header starts a new frame.
        var header: MeshHeader
        var writer: DataFrameWriter
        /// The `Forward.request` numbers of the forwarded requests in the frame, to report if it cannot be sent.
        var requests: [UInt64] = []
    }

    private var outgoing: [Outgoing] = []
    private var positions: [NodeID: Int] = [:]
    private var dirty: [Int] = []
    /// How many messages were dropped because no frame can hold them.
    public private(set) var tooLarge: UInt64 = 0
    /// The `Forward.request` numbers of forwarded requests whose frames could not be sent. `takeUnsent` clears the
    /// list.
    public private(set) var unsent: [UInt64] = []

    /// Makes an empty outbox.
    public init() {}

    /// Adds a message for `member`, whose frames begin with `header`. `send` is called with each frame that has to be
    /// sent now, and returns whether it was sent.
    public mutating func add(
        _ message: DataMessage, to member: Member, header: MeshHeader, send: (Member, [UInt8]) -> Bool
    ) {
        let position = position(of: member, header)
        if outgoing[position].header != header {
            if !outgoing[position].writer.isEmpty { leave(position, send) }
            outgoing[position].header = header
            outgoing[position].member = member
        }
        if outgoing[position].writer.isEmpty {
            outgoing[position].writer.reset(header)
            dirty.append(position)
        }
        var result = outgoing[position].writer.append(message)
        if result == .full {
            leave(position, send)
            outgoing[position].writer.reset(header)
            result = outgoing[position].writer.append(message)
        }
        if case .forward(let forward) = message { outgoing[position].requests.append(forward.request) }
        if result == .tooLarge { tooLarge += 1 }
    }

    private mutating func position(of member: Member, _ header: MeshHeader) -> Int {
        if let known = positions[member.id] { return known }
        positions[member.id] = outgoing.count
        outgoing.append(Outgoing(member: member, header: header, writer: DataFrameWriter(header)))
        return outgoing.count - 1
    }

    private mutating func leave(_ position: Int, _ send: (Member, [UInt8]) -> Bool) {
        if !send(outgoing[position].member, outgoing[position].writer.bytes) { unsent += outgoing[position].requests }
        outgoing[position].requests.removeAll(keepingCapacity: true)
        outgoing[position].writer.reset(outgoing[position].header)
    }

    /// Returns and clears `unsent`, the numbers of the forwarded requests that could not be sent.
    public mutating func takeUnsent() -> [UInt64] {
        defer { unsent.removeAll() }
        return unsent
    }

    /// Calls `send` with every frame that has messages, and empties those frames. `send` returns whether it succeeded.
    public mutating func flush(send: (Member, [UInt8]) -> Bool) {
        for position in dirty where !outgoing[position].writer.isEmpty { leave(position, send) }
        dirty.removeAll(keepingCapacity: true)
    }

    /// Frees the buffers of nodes that are no longer wanted. Call it after `flush`, because it does nothing while
    /// frames are pending.
    public mutating func keep(only isWanted: (NodeID) -> Bool) {
        guard dirty.isEmpty, outgoing.contains(where: { !isWanted($0.member.id) }) else { return }
        outgoing.removeAll { !isWanted($0.member.id) }
        positions = [:]
        for position in outgoing.indices { positions[outgoing[position].member.id] = position }
    }
}
