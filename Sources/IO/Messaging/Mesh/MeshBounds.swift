/// Limits the memory that peers' connections may occupy in this node. It only decides which connections to cut, and
/// uses neither sockets nor clocks.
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
        /// The peer has more connections than any node makes.
        case connections
        /// The connection has sent more bytes than the longest message has, without completing one.
        case hostile
    }

    /// A connection to cut. `name` is the peer's name, or empty if no message has arrived from it.
    struct Cut: Equatable {
        let descriptor: Int32
        let name: String
        let excess: Excess
    }

    /// Most bytes that a connection may send without completing its first message. The longest message has 4 MiB.
    static let unheardBytesMax = 2 * MeshPort.messageBytesMax
    /// Most connections per node that have delivered a message. An honest node has one, but connections lost in the
    /// network take some seconds to be noticed. Silent connections are limited in the handshake instead.
    static let connectionsMax = 16

    /// Most unread bytes per node.
    let waitingBytesMax: Int

    /// Returns the connections to cut. `name` maps a user ID to its node, or to nil if the certificate was revoked.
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

    /// Chooses the oldest connections above `connectionsMax`, and then the largest ones until the unread bytes fit.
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
