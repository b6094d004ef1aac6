import CarillonActivityTypes
import CarillonOwner
import CarillonPrimitives

/// Passes requests to `OwnerCore`, unless they must wait for their shard to load or their channel to exist.
final class RequestIntake {
    private let owner: OwnerCore
    private let removal: Removal
    private let bridge: OwnerBridge
    private let channels: ChannelService
    private let loader: ShardLoadQueue
    private let router: RequestRouter

    init(
        _ owner: OwnerCore, _ removal: Removal, _ bridge: OwnerBridge, _ channels: ChannelService,
        _ loader: ShardLoadQueue, _ router: RequestRouter
    ) {
        self.owner = owner
        self.removal = removal
        self.bridge = bridge
        self.channels = channels
        self.loader = loader
        self.router = router
    }

    func request(_ request: OwnerInput, now: Moment) {
        if case .transfer(let input) = request, case .export(let cursor) = input.operation,
            router.frozenShards(now: now).exporter(at: cursor) != nil
        {
            owner.export(at: cursor, of: router.frozenShards(now: now), origin: input.origin, now: now)
            return bridge.translateOwner(now: now)
        }
        guard !loader.activated.isEmpty, let (origin, first, second) = owner.subject(of: request) else {
            return serve(request, now: now)
        }
        let shards = second.map { [first, $0] } ?? [first]
        guard shards.contains(where: loader.activated.holdsUp) else { return serve(request, now: now) }
        guard !loader.activated.isFull else { return bridge.refuseMoved(origin, now: now) }
        loader.hold(request, for: shards)
    }

    /// Serves a request that has waited for its shard, unless this node may no longer serve that shard.
    func resume(_ request: OwnerInput, now: Moment) {
        guard let (origin, first, second) = owner.subject(of: request) else { return }
        let isHere =
            !removal.isRemoved && [first, second ?? first].allSatisfy { router.route(shard: $0, now: now) == .here }
        if isHere { serve(request, now: now) } else { bridge.refuseMoved(origin, now: now) }
    }

    private func serve(_ request: OwnerInput, now: Moment) {
        if !channels.waitsForChannel(request, now: now) { bridge.tellOwner(request, now: now) }
    }
}
