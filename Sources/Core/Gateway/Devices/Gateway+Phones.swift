import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import Codes
import Wire

/// Routes the requests of phones in batches. A start makes a whole audience report within seconds, and a request that
/// crosses the cluster alone costs several times its own work (Docs/Internals/Starts.md).
extension Gateway {
    /// Queues a phone's request. One about the update token of an activity that is not split is routed at once.
    mutating func gather(_ request: ProducerMessage, _ call: Call, _ core: NodeCore, now: Moment) {
        let activity: Target? = request.targetOfPhonesToken
        if let activity, request.isOutsideClaim, !core.featureLevel.supports(.formerStarts) {
            // A node that has just started does not know the cluster's level yet.
            let fault: Fault = core.route(activity.name, now: now).isNowhere ? Fault(.overloaded) : .outsideClaim
            let nack = Nack(fault.code, sequence: request.sequence, detail: fault.detail, field: fault.place)
            return finish(pending(request.sequence, .activity, call), .nack(nack))
        }
        if let activity, core.owner.split(of: activity.name) == nil { return carry(request, call, core, now: now) }
        phoneQueue.add(PhoneQueue.Entry(request: request, call: call, since: arrivedAt), isToken: activity != nil)
        if phoneQueue.isFull { releasePhones(core, now: now) }
    }

    mutating func watchPhones(_ core: NodeCore, now: Moment) {
        guard let deadline = phoneQueue.deadline, deadline <= now.boot || stage != .serving else { return }
        releasePhones(core, now: now)
    }

    /// Routes the queued requests. Update tokens go first, and those of one split activity share one search.
    private mutating func releasePhones(_ core: NodeCore, now: Moment) {
        var tokens: [[SplitRequest]] = []
        var others: [PhoneQueue.Entry] = []
        for entry in phoneQueue.takeAll(now: now.boot) {
            if let nack = refusal(ofWaiting: entry.request, since: entry.since, core, now: now) {
                finish(pending(entry.request.sequence, .activity, entry.call), .nack(nack))
            } else if let request = searchable(entry, core) {
                let known: Int? = tokens.firstIndex { $0[0].activity.name.base == request.activity.name.base }
                if let known { tokens[known].append(request) } else { tokens.append([request]) }
            } else {
                others.append(entry)
            }
        }
        for requests in tokens { directAfterSearch(requests, core, now: now) }
        for entry in others { carry(entry.request, entry.call, core, now: now) }
    }

    /// The entry as a request about an update token that must be searched for in the parts of a split activity; nil if
    /// it is any other request.
    private func searchable(_ entry: PhoneQueue.Entry, _ core: NodeCore) -> SplitRequest? {
        guard let activity = entry.request.targetOfPhonesToken,
            let split = core.owner.split(of: activity.name), let app = appIndex(activity.name.appBytes)
        else { return nil }
        return SplitRequest(message: entry.request, activity: activity, split: split, app: app, call: entry.call)
    }
}

extension ProducerMessage {
    fileprivate var isOutsideClaim: Bool {
        switch self {
        case .register(let registration), .unregister(let registration): registration.isOutsideClaim
        case .devices(let request): request.isOutsideClaim
        default: false
        }
    }

    /// The activity in which a phone registers or removes its update token; nil for any other request.
    fileprivate var targetOfPhonesToken: Target? {
        switch self {
        case .register(let registration), .unregister(let registration): return registration.target
        case .devices(let request):
            guard case .removeUpdateTokens(let target, _) = request.action else { return nil }
            return target
        default: return nil
        }
    }
}
