/// What the connections of nodes may hold of this one's memory. Says which are to be cut; knows neither sockets nor
/// clocks.
///
/// Nodes wait for each other's answers, so little of them ever lies here unread. Whoever has a node's key need not.
struct MeshBounds {
    /// What a connection is cut for; the names are those of the metrics.
    enum Excess: String {
        /// Its certificate was taken away.
        case withdrawn
        /// More waits of its node than any node sends.
        case waitingBytes = "waiting_bytes"
        /// Its node has more connections than any node makes.
        case connections
        /// It has sent more bytes than the longest message has, and completed none.
        case hostile
    }

    /// A connection that is to end; `name` is the node's, empty when nothing was heard of it.
    struct Cut: Equatable {
        let descriptor: Int32
        let name: String
        let excess: Excess
    }

    /// Most bytes of a connection that belong to no message: the longest has 4 MiB.
    static let unheardBytesMax = 2 * MeshPort.messageBytesMax
    /// Most connections of one node that have said something. An honest one has a single one; those that its network
    /// lost before are noticed after some seconds. How many may say nothing is decided when they are let in.
    static let connectionsMax = 16

    /// Most bytes that may wait of one node.
    let waitingBytesMax: Int

    /// `name` says whose a certificate is, nil when it counts no more.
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
            // Without certificates nobody knows whose it is.
            let account = owner.isEmpty ? "\(load.descriptor)" : owner
            heard[account, default: []].append(load)
        }
        for (account, all) in heard.sorted(by: { $0.key < $1.key }) { cuts += excess(all, of: account) }
        return cuts
    }

    /// The oldest connections go first, then those with most bytes.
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
