/// The mesh encoding of messages between members and the coordinator.
extension Progress: MeshCoded {
    /// The maximum length of `active` and of `released`: one entry for every shard, including `Shard.registry`.
    public static let shardsMax = Int(Shard.count) + 1
    /// Most entries of `synced`.
    public static let syncedMax = 4 * shardsMax

    static var blank: Self { Self() }

    mutating func code(_ coder: inout Coder) {
        coder.list(&active, limit: Self.shardsMax, smallest: 10)
        coder.list(&synced, limit: Self.syncedMax, smallest: 26)
        coder.list(&released, limit: Self.shardsMax, smallest: 10)
    }
}

extension Progress {
    /// This report, cut to the list lengths that a mesh message allows. An overlong list loses its duplicates first,
    /// and then its earliest entries.
    public var fitted: Progress {
        Progress(
            active: Self.last(Self.shardsMax, of: active, by: \.shard),
            synced: Self.last(Self.syncedMax, of: synced) { $0 },
            released: Self.last(Self.shardsMax, of: released, by: \.shard))
    }

    private static func last<Entry>(_ most: Int, of entries: [Entry], by key: (Entry) -> some Hashable) -> [Entry] {
        guard entries.count > most else { return entries }
        var seen: Set<AnyHashable> = []
        return entries.reversed().filter { seen.insert(key($0)).inserted }.prefix(most).reversed()
    }
}

extension Progress.ShardEpoch: MeshCoded {
    static var blank: Self { Self(shard: 0, epoch: 0) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        coder.field(&epoch)
    }
}

extension Progress.ShardMember: MeshCoded {
    static var blank: Self { Self(shard: 0, epoch: 0, member: .none) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        coder.field(&epoch)
        member.code(&coder)
    }
}

extension CoordinationMessage: MeshMessage {
    var kind: MeshKind {
        switch self {
        case .bootstrapConfig: .bootstrapConfig
        case .leaseRequest: .leaseRequest
        case .lease: .lease
        case .leaseRefused: .leaseRefused
        case .notCoordinator: .notCoordinator
        case .progress: .progress
        case .handoff: .handoff
        case .acceptLoss: .acceptLoss
        case .waiting: .waiting
        case .served: .served
        case .directoryAsked: .directoryAsked
        case .directoryKnown: .directoryKnown
        case .channelLost: .channelLost
        case .channelOver: .channelOver
        case .channelWanted: .channelWanted
        case .channelUnwanted: .channelUnwanted
        case .channelSender: .channelSender
        case .tokenRefused: .tokenRefused
        case .tokenUsed: .tokenUsed
        case .outline: .outline
        }
    }

    static func blank(_ kind: MeshKind) -> Self? {
        switch kind {
        case .bootstrapConfig: .bootstrapConfig(.blank)
        case .leaseRequest: .leaseRequest(request: 0, .blank, wallMilliseconds: 0, isProven: false)
        case .lease: .lease(request: 0, term: 0, milliseconds: 0, index: 0)
        case .leaseRefused: .leaseRefused(request: 0, term: 0, .removed)
        case .notCoordinator: .notCoordinator(request: 0, coordinator: .blank)
        case .progress: .progress(.blank)
        case .handoff: .handoff(term: 0, [])
        case .acceptLoss: .acceptLoss(term: 0, [])
        case .waiting: .waiting([])
        case .served: .served([])
        case .directoryAsked: .directoryAsked
        case .directoryKnown: .directoryKnown(.blank, .unconfirmed)
        case .channelLost: .channelLost(name: [])
        case .channelOver: .channelOver(name: [])
        case .channelWanted: .channelWanted(name: [], storesMessage: false, producer: [], channelsMax: 0)
        case .channelUnwanted: .channelUnwanted(name: [])
        case .channelSender: .channelSender(name: [], ChannelSender())
        case .tokenRefused: .tokenRefused(kind: 0, app: "", address: [], fault: 0)
        case .tokenUsed: .tokenUsed(kind: 0, app: "", address: [])
        case .outline: .outline(.blank, wantsReply: false)
        default: nil
        }
    }

    mutating func code(_ coder: inout Coder) {
        switch self {
        case .bootstrapConfig(let bootstrapConfig): coder.nested { self = .bootstrapConfig($0.coded(bootstrapConfig)) }
        case .leaseRequest(let request, let member, let wallMilliseconds, let isProven, let demand):
            self = .leaseRequest(
                request: coder.coded(request), coder.coded(member), wallMilliseconds: coder.coded(wallMilliseconds),
                isProven: coder.coded(isProven), demand: coder.coded(demand: demand))
        case .lease(let request, let term, let milliseconds, let index, let shares):
            self = .lease(
                request: coder.coded(request), term: coder.coded(term), milliseconds: coder.coded(milliseconds),
                index: coder.coded(index), shares: coder.coded(shares: shares))
        case .leaseRefused(let request, let term, let refusal):
            self = .leaseRefused(request: coder.coded(request), term: coder.coded(term), coder.coded(refusal))
        case .notCoordinator(let request, let coordinator):
            self = .notCoordinator(request: coder.coded(request), coordinator: coder.coded(coordinator))
        case .progress(let progress): self = .progress(coder.coded(progress))
        case .handoff(let term, let shards): self = .handoff(term: coder.coded(term), coder.coded(shards: shards))
        case .acceptLoss(let term, let shards): self = .acceptLoss(term: coder.coded(term), coder.coded(shards: shards))
        case .waiting(let shards): self = .waiting(coder.coded(shards: shards))
        case .served(let shards): self = .served(coder.coded(shards: shards))
        case .outline(let outline, let wantsReply):
            self = .outline(coder.coded(outline), wantsReply: coder.coded(wantsReply))
        case .directoryAsked: break
        case .directoryKnown(let mark, let directoryStatus):
            self = .directoryKnown(coder.coded(mark), coder.coded(directoryStatus))
        case .channelLost(let name):
            self = .channelLost(name: coder.coded(name, limit: Key.bytesMax, prefix: .fourBytes))
        case .channelOver(let name):
            self = .channelOver(name: coder.coded(name, limit: Key.bytesMax, prefix: .fourBytes))
        case .channelWanted(let name, let storesMessage, let producer, let channelsMax, let rank):
            self = .channelWanted(
                name: coder.coded(name, limit: Key.bytesMax, prefix: .fourBytes),
                storesMessage: coder.coded(storesMessage),
                producer: coder.coded(producer, limit: Int(UInt8.max), prefix: .fourBytes),
                channelsMax: coder.coded(channelsMax), rank: coder.coded(rank))
        case .channelUnwanted(let name):
            self = .channelUnwanted(name: coder.coded(name, limit: Key.bytesMax, prefix: .fourBytes))
        case .channelSender(let name, var sender):
            let channel: [UInt8] = coder.coded(name, limit: Key.bytesMax, prefix: .fourBytes)
            sender.code(&coder)
            self = .channelSender(name: channel, sender)
        case .tokenRefused(let kind, let app, let address, let fault):
            self = .tokenRefused(
                kind: coder.coded(kind), app: coder.coded(app, limit: Key.appBytesMax),
                address: coder.coded(address, limit: Self.addressBytesMax, prefix: .fourBytes),
                fault: coder.coded(fault))
        case .tokenUsed(let kind, let app, let address):
            self = .tokenUsed(
                kind: coder.coded(kind), app: coder.coded(app, limit: Key.appBytesMax),
                address: coder.coded(address, limit: Self.addressBytesMax, prefix: .fourBytes))
        }
    }
}

extension Coder {
    fileprivate mutating func coded(shards: [Progress.ShardEpoch]) -> [Progress.ShardEpoch] {
        coded(shards, limit: Progress.shardsMax, smallest: 10)
    }
}
