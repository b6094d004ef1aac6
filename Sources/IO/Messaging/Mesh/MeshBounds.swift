/// Limits the memory that peers' incoming connections may occupy in this node. It only decides which connections to
/// close ("cut"), and uses neither sockets nor clocks.
///
/// Honest nodes wait for each other's responses, so little of their data is ever unread. An attacker with a node's key
/// need not wait.
struct MeshBounds {
    /// The reasons for cutting a connection, named as in the metrics.
    enum Excess: String {
        /// The connection's certificate was revoked.
        case withdrawn
        /// The peer has more unread bytes queued here than an honest node would send.
        case waitingBytes = "waiting_bytes"
        /// The peer has more than `MeshBounds.connectionsMax` connections to this node.
        case connections
        /// The connection has sent more than `MeshBounds.unheardBytesMax` without completing its first message.
        case hostile
    }

    /// A connection to close. `name` is the peer's name, its descriptor number if peers have no names, or empty if no
    /// message has arrived on it.
    struct Cut: Equatable {
        let descriptor: Int32
        let name: String
        let excess: Excess
    }

    /// Most bytes that a connection may send without completing its first message. The longest message has 4 MiB.
    static let unheardBytesMax = 2 * MeshPort.messageBytesMax
    /// The most connections that one peer may have, counting only those that have delivered a message. An honest peer
    /// has one, but a lost connection takes some seconds to be noticed. Silent connections are limited in the handshake
    /// instead.
    static let connectionsMax = 16

    /// The most unread bytes that one peer may have queued here, over all its connections.
    let waitingBytesMax: Int

    /// Returns the connections to close. `name` maps a connection's ZAP user ID to the name of its node, or to nil if
    /// the certificate was revoked.
    func excess(_ loads: [ProducerPort.Load], name: (String) -> String?) -> [Cut] {
        var cuts: [Cut] = []
        var heard: [String: [ProducerPort.Load]] = [:]
        for load in loads {
            guard let userID = load.connection?.userID else {
                if load.waitingBytes > Self.unheardBytesMax {
                    cuts.append(Cut(descriptor: load.descriptor, name: "", excess: .hostile))
                }
                continue
            }
            guard let owner = name(userID) else {
                let former = Certificate.name(ofUserID: userID)
                cuts.append(Cut(descriptor: load.descriptor, name: former, excess: .withdrawn))
                continue
            }
            // Without certificates peers have no names, so each connection is counted separately.
            let account = owner.isEmpty ? "\(load.descriptor)" : owner
            heard[account, default: []].append(load)
        }
        for (account, all) in heard.sorted(by: { $0.key < $1.key }) { cuts += excess(all, of: account) }
        return cuts
    }

    /// Chooses which of one peer's connections to close: the oldest until `connectionsMax` remain, and then those with
    /// the most unread bytes until the rest fit in `waitingBytesMax`.
    private func excess(_ loads: [ProducerPort.Load], of account: String) -> [Cut] {
        let sorted = loads.sorted { ($0.acceptedAt, $0.descriptor) < ($1.acceptedAt, $1.descriptor) }
        let old = sorted.prefix(max(0, loads.count - Self.connectionsMax))
        var cuts = old.map { Cut(descriptor: $0.descriptor, name: account, excess: .connections) }
        let rest = sorted.dropFirst(old.count)
        var sum = rest.reduce(0) { $0 + $1.waitingBytes }
        for load in rest.sorted(by: { $0.waitingBytes > $1.waitingBytes }) where sum > waitingBytesMax {
            cuts.append(Cut(descriptor: load.descriptor, name: account, excess: .waitingBytes))
            sum -= load.waitingBytes
        }
        return cuts
    }
}
