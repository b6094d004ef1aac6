import CarillonActivityTypes
import CarillonCluster
import CarillonCoordination
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Codes
import Wire

/// Asks one node which of the given update tokens are in its *parts* of a split activity (partitions, or the activity
/// itself). A request's user and device do not determine the part, because the token may have been registered with
/// another user or device, or with none.
struct TokenSearch {
    /// The first frame, which distinguishes a search from a caller's request, whose first frame names its protocol.
    private static let marker: [UInt8] = Array("CRLT".utf8)

    var sequence: Int64
    var activity: Target
    /// The shards of the activity and its partitions that the asking node believes the asked node to own.
    var shards: [UInt16]
    var tokens: [[UInt8]]

    var frames: [[UInt8]] {
        var search: TokenSearch = self
        var app: String = activity.name.app
        var name: String = activity.name.name
        let body: [UInt8] = Coder.encode {
            Self.code(&search.sequence, &app, &name, &search.shards, &search.tokens, &$0)
        }
        return [Self.marker, body]
    }

    private static func code(
        _ sequence: inout Int64, _ app: inout String, _ name: inout String, _ shards: inout [UInt16],
        _ tokens: inout [[UInt8]], _ coder: inout Coder
    ) {
        coder.field(&sequence)
        coder.text(&app, limit: Int(UInt16.max))
        coder.text(&name, limit: Int(UInt16.max))
        coder.list(&shards, limit: TransferRecord.Split.partitionsMax + 1, smallest: 2, blank: 0) { $1.field(&$0) }
        coder.require(!shards.isEmpty && shards.allSatisfy { $0 < Shard.count })
        coder.list(&tokens, limit: JSONLines.countMax, smallest: 2, blank: []) {
            $1.bytes(&$0, limit: ProducerProtocol.tokenDigitsMax)
        }
    }

    /// Encodes or decodes the tokens in a response.
    static func code(_ found: inout [HeldToken], _ coder: inout Coder) {
        coder.list(&found, limit: JSONLines.countMax, smallest: 8, blank: HeldToken()) { $0.code(&$1) }
    }
}

extension TokenSearch {
    /// Decodes a search from forwarded frames; nil if they are not a valid `TokenSearch`.
    init?(_ frames: [[UInt8]]) {
        guard frames.count == 2, frames[0] == Self.marker else { return nil }
        var sequence: Int64 = 0
        var app: String = ""
        var name: String = ""
        var shards: [UInt16] = []
        var tokens: [[UInt8]] = []
        guard Coder.decode(frames[1], { Self.code(&sequence, &app, &name, &shards, &tokens, &$0) }),
            let activity = Target(app: app, kind: .activity, name: name)
        else { return nil }
        self.init(sequence: sequence, activity: activity, shards: shards, tokens: tokens)
    }
}

extension Gateway {
    /// Asks the owners of a split activity and its partitions which of the tokens they have, and calls `next` with the
    /// registrations found for each token. `requests` are from one caller and about one activity, and not empty.
    ///
    /// If a node fails to respond and `needsAll` is set, the requests are refused. Otherwise that node is skipped,
    /// so that its failover delays only its own partitions.
    mutating func search(
        for tokens: [[UInt8]], of requests: [SplitRequest], needsAll: Bool, _ core: NodeCore, now: Moment,
        then next: @escaping (inout Gateway, [[UInt8]: [HeldToken]], NodeCore, Moment) -> Void
    ) {
        let request: SplitRequest = requests[0]
        let shards: [UInt16] = [core.shard(of: request.activity.name) ?? 0] + request.split.shards
        let byOwner: [[UInt16]] = Dictionary(grouping: shards, by: core.state.placement.owner).values.sorted {
            $0.lexicographicallyPrecedes($1)
        }
        let step = Step(awaiting: byOwner.count) { gateway, responses, core, now in
            if needsAll, let refusal = responses.refusal { return gateway.refuse(requests, with: refusal) }
            var all: [[UInt8]: [HeldToken]] = [:]
            for response in responses where [response].refusal == nil {
                var found: [HeldToken] = []
                guard case .devices(_, let document) = response,
                    Coder.decode(document, { TokenSearch.code(&found, &$0) })
                else { return gateway.refuse(requests, with: Nack(.noAnswer, sequence: request.message.sequence)) }
                for var token in found {
                    token.name.app = request.app
                    all[token.digits, default: []].append(token)
                }
            }
            next(&gateway, all, core, now)
        }
        for shards in byOwner {
            let search = TokenSearch(
                sequence: request.message.sequence, activity: request.activity, shards: shards, tokens: tokens)
            carry(search, Call(caller: .step(step), user: request.call.user), core, now: now)
        }
        takeSteps(core, now: now)
    }

    private mutating func refuse(_ requests: [SplitRequest], with refusal: Nack) {
        var refusal: Nack = refusal
        for request in requests {
            refusal.sequence = request.message.sequence
            finish(request, .nack(refusal))
        }
    }

    mutating func carry(_ search: TokenSearch, _ call: Call, _ core: NodeCore, now: Moment) {
        switch core.route(shard: search.shards[0], now: now) {
        case .node(let member): handOn(OutgoingRequest(search), call, to: member, core, now: now)
        case .nowhere(let fault): refuseOrAskAnother(OutgoingRequest(search), call, fault, core, now: now)
        case .here:
            let request: PendingRequest = pending(search.sequence, .activity, call)
            let key: Key = search.activity.name
            guard let app = appIndex(key.appBytes) else {
                return refuse(request, Fault(missingApp: key.app, on: settings.node))
            }
            guard search.shards.allSatisfy(core.owner.serves) else {
                return refuse(request, Fault(.shardMoves, "a partition of the activity is moving"))
            }
            var found: [HeldToken] = search.tokens.compactMap {
                core.owner.token(Destination(kind: .token, app: app, address: $0), of: key)
            }
            let document: [UInt8] = Coder.encode { TokenSearch.code(&found, &$0) }
            finish(request, .devices(sequence: search.sequence, document: document))
        }
    }
}
