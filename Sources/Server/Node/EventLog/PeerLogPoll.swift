internal import CarillonAPI
internal import CarillonCluster
import CarillonPrimitives
internal import LiveActivity
internal import Wire

/// What a node's event log tells those of its peers.
struct PeerLogNews: TypedReport, Hashable {
    var erased: [ErasedActivity] = []

    mutating func code(_ fields: inout ReportCoder) {
        fields.field("erased", &erased)
    }
}

/// Asks the other nodes which activities they have erased. Only an activity's owner knows that, but the event log of
/// any node may name it. A node that was down catches up by asking from the beginning.
struct PeerLogPoll {
    /// The `Forward.request` number of these queries, which the gateway never uses.
    static let request: UInt64 = .max - 2
    private static let intervalMilliseconds: Int64 = 2_000

    /// The time of the last activity that each peer has reported.
    private var positions: [NodeID: Int64] = [:]
    private var dueAt: BootTime = .distantPast

    /// The queries to send now.
    mutating func takeDue(_ core: NodeCore, now: BootTime) -> [(request: Forward, to: Member)] {
        guard now >= dueAt else { return [] }
        dueAt = now + Self.intervalMilliseconds
        return core.members.filter { $0.state == .alive && $0.member.id != core.id }.map(\.member).map { peer in
            var query = LogQuery(.erased)
            query.since = positions[peer.id].map { $0 + 1 }
            let message: ProducerMessage = .nodeStatus(DocumentQuery(sequence: 1, log: query, of: peer.name))
            return (
                Forward(request: Self.request, hops: 0, user: [], session: 0, content: .frames(message.frames())), peer
            )
        }
    }

    /// Reads a peer's response; nil if it is a refusal.
    mutating func read(_ response: Forwarded, from peer: NodeID) -> PeerLogNews? {
        guard case .success(.nodeStatus(_, let bytes)) = GatewayMessage.decode(response.frames),
            let document = try? JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
        else { return nil }
        let news = PeerLogNews(json: document)
        if let last = news.erased.last { positions[peer] = last.time }
        return news
    }
}
