/// The mesh encoding of messages between members and the coordinator.
extension Progress: MeshCoded {
    /// Most entries of each list: all shards, the registry among them.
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
    /// The report within the limits of a frame. A shard may be noted twice in a turn, and its last entry counts.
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
        case .charter: .charter
        case .leaseRequest: .leaseRequest
        case .lease: .lease
        case .leaseRefused: .leaseRefused
        case .notCoordinator: .notCoordinator
        case .progress: .progress
        case .handOver: .handOver
        case .acceptLoss: .acceptLoss
        case .waiting: .waiting
        case .served: .served
        case .directoryAsked: .directoryAsked
        case .directoryKnown: .directoryKnown
        case .channelLost: .channelLost
        case .channelOver: .channelOver
        case .tokenRefused: .tokenRefused
        case .tokenUsed: .tokenUsed
        }
    }

    init?(_ kind: MeshKind, _ coder: inout Coder) {
        switch kind {
        case .charter:
            var charter = Charter.blank
            coder.nested { charter.code(&$0) }
            self = .charter(charter)
        case .leaseRequest:
            self = .leaseRequest(
                request: coder.read(), coder.read(), wallMilliseconds: coder.read(),
                isProven: coder.read())
        case .lease:
            self = .lease(
                request: coder.read(), term: coder.read(), milliseconds: coder.read(),
                index: coder.read())
        case .leaseRefused:
            self = .leaseRefused(request: coder.read(), term: coder.read(), coder.readChoice(blank: .removed))
        case .notCoordinator:
            self = .notCoordinator(request: coder.read(), coordinator: coder.read())
        case .progress: self = .progress(coder.read())
        case .handOver:
            self = .handOver(term: coder.read(), Self.shards(&coder))
        case .acceptLoss:
            self = .acceptLoss(term: coder.read(), Self.shards(&coder))
        case .waiting: self = .waiting(Self.shards(&coder))
        case .served: self = .served(Self.shards(&coder))
        case .directoryAsked: self = .directoryAsked
        case .directoryKnown: self = .directoryKnown(coder.read(), coder.readChoice(blank: .unconfirmed))
        case .channelLost: self = .channelLost(name: coder.readBytes(limit: Key.bytesMax, prefix: .fourBytes))
        case .channelOver: self = .channelOver(name: coder.readBytes(limit: Key.bytesMax, prefix: .fourBytes))
        case .tokenRefused:
            self = .tokenRefused(
                kind: coder.read(), app: coder.readText(limit: Key.appBytesMax),
                address: coder.readBytes(limit: Self.addressBytesMax, prefix: .fourBytes), fault: coder.read())
        case .tokenUsed:
            self = .tokenUsed(
                kind: coder.read(), app: coder.readText(limit: Key.appBytesMax),
                address: coder.readBytes(limit: Self.addressBytesMax, prefix: .fourBytes))
        default: return nil
        }
    }

    private static func shards(_ coder: inout Coder) -> [Progress.ShardEpoch] {
        coder.readList(limit: Progress.shardsMax, smallest: 10)
    }

    func write(to coder: inout Coder) {
        switch self {
        case .charter(let charter): coder.nested { $0.write(charter) }
        case .leaseRequest(let request, let member, let wallMilliseconds, let isProven):
            coder.write(request)
            coder.write(member)
            coder.write(wallMilliseconds)
            coder.write(isProven)
        case .lease(let request, let term, let milliseconds, let index):
            coder.write(request)
            coder.write(term)
            coder.write(milliseconds)
            coder.write(index)
        case .leaseRefused(let request, let term, let refusal):
            coder.write(request)
            coder.write(term)
            coder.write(refusal.rawValue)
        case .notCoordinator(let request, let coordinator):
            coder.write(request)
            coder.write(coordinator)
        case .progress(let progress): coder.write(progress)
        case .handOver(let term, let shards), .acceptLoss(let term, let shards):
            coder.write(term)
            coder.writeList(shards)
        case .waiting(let shards), .served(let shards): coder.writeList(shards)
        case .directoryAsked: break
        case .directoryKnown(let mark, let standing):
            coder.write(mark)
            coder.write(standing.rawValue)
        case .channelLost(let name), .channelOver(let name): coder.writeBytes(name, prefix: .fourBytes)
        case .tokenRefused(let kind, let app, let address, let fault):
            coder.write(kind)
            coder.writeText(app)
            coder.writeBytes(address, prefix: .fourBytes)
            coder.write(fault)
        case .tokenUsed(let kind, let app, let address):
            coder.write(kind)
            coder.writeText(app)
            coder.writeBytes(address, prefix: .fourBytes)
        }
    }
}
