import CarillonActivityTypes
import CarillonCluster
import CarillonCoordination
import CarillonPrimitives
import Codes
import Wire

/// A caller's request for a page of activities, until every owner has sent its part.
struct WaitingListing {
    let listing: ActivityListing
    let request: DeviceRequest
    let app: UInt16
    let call: Call
    let since: BootTime
    var askAt: BootTime
}

/// Asks all owners for their parts of a page of activities.
///
/// A page depends on every node, so any restart or handoff would fail it. It only reads, and is therefore asked for
/// again, from the owners of that moment.
extension Gateway {
    mutating func carry(
        _ listing: ActivityListing, in request: DeviceRequest, _ app: UInt16, _ call: Call, _ core: NodeCore,
        now: Moment
    ) {
        if case .session = call.caller {
            let page = WaitingListing(
                listing: listing, request: request, app: app, call: call, since: now.boot, askAt: now.boot)
            return askOwners(for: page, core, now: now)
        }
        let way: Routing = core.route(shard: listing.partOf ?? listing.cursor.shard, now: now)
        let scope: [[UInt8]] = settings.access.prefixes(
            user: String(decoding: call.user, as: UTF8.self), isAdmin: request.isFromAdmin, app: request.app)
        direct(.devices(request), .listing(app: app), call, way, core, now: now) { origin in
            .request(.listActivities(origin: origin, app: app, listing, scope: scope))
        }
    }

    mutating func watchListings(_ core: NodeCore, now: Moment) {
        while let page = waitingListings.first, page.askAt <= now.boot {
            waitingListings.removeFirst()
            askOwners(for: page, core, now: now)
        }
    }

    private mutating func askOwners(for page: WaitingListing, _ core: NodeCore, now: Moment) {
        var owners: Set<NodeID?> = []
        let placement: Placement = core.state.placement
        let shards: [UInt16] = (page.listing.cursor.shard..<Shard.count).filter {
            owners.insert(placement.owner(of: $0)).inserted
        }
        let step = Step(awaiting: shards.count) { gateway, parts, _, now in gateway.merge(parts, of: page, now: now) }
        var part: ActivityListing = page.listing
        part.limit = page.listing.share(ofOwners: shards.count)
        var request: DeviceRequest = page.request
        for shard in shards {
            part.partOf = shard
            request.action = .listActivities(part)
            carry(part, in: request, page.app, Call(caller: .step(step), user: page.call.user), core, now: now)
        }
    }

    private mutating func merge(_ responses: [GatewayMessage], of page: WaitingListing, now: Moment) {
        let sequence: Int64 = page.request.sequence
        let whole: PendingRequest = pending(sequence, .activity, page.call)
        let parts: [ActivityListPart] = responses.compactMap { $0.devicesDocument.map(ActivityListPart.init) }
        if responses.refusal == nil, let merged = ActivityListPart.merge(parts, for: page.listing) {
            return finish(whole, GatewayMessage(devices: merged.json, sequence: sequence))
        }
        let moved = Nack(.shardMoves, sequence: sequence, retryMilliseconds: Self.moveRetryMilliseconds)
        let refusal: Nack = responses.refusal ?? moved
        guard [.shardMoves, .noAnswer].contains(refusal.known), now.boot - page.since < Self.waitMillisecondsMax else {
            // The text of `no-answer` warns of a change that may have been applied.
            return finish(whole, .nack(refusal.known == .noAnswer ? moved : refusal))
        }
        var waiting: WaitingListing = page
        waiting.askAt = now.boot + Self.moveRetryMilliseconds
        waitingListings.append(waiting)
    }
}
