import CarillonActivityTypes
import CarillonCluster
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// A caller's request to delete a channel, while the channel's end may be unsent.
struct WaitingDeletion {
    let request: ChannelRequest
    let key: Key
    let app: UInt16
    let call: Call
    let since: BootTime
    var askAt: BootTime
}

/// Lets a channel's end reach APNs before the channel is deleted, since no push could end its cards afterwards.
extension Gateway {
    private static let deletionPollMilliseconds: Int64 = 50
    /// It leaves the coordinator time before a request counts as outdated.
    private static let deletionWaitMilliseconds: Int64 = 1_500

    /// Asks the channel's owner for its latest event, and deletes the channel unless that is an unsent end.
    mutating func deleteAfterEnd(_ deletion: WaitingDeletion, _ core: NodeCore, now: Moment) {
        let step = Step(awaiting: 1) { gateway, responses, core, now in
            gateway.goOn(with: deletion, after: responses[0], core, now: now)
        }
        heldDeletions[deletion.key, default: 0] += 1
        let query = Get(sequence: deletion.request.sequence, target: Target(key: deletion.key))
        carry(.get(query), Call(caller: .step(step), user: deletion.call.user), core, now: now)
    }

    mutating func watchDeletions(_ core: NodeCore, now: Moment) {
        while let deletion = waitingDeletions.first, deletion.askAt <= now.boot {
            waitingDeletions.removeFirst()
            releaseDeletion(of: deletion.key)
            deleteAfterEnd(deletion, core, now: now)
        }
    }

    private mutating func releaseDeletion(of key: Key) {
        heldDeletions[key] = heldDeletions[key].flatMap { $0 > 1 ? $0 - 1 : nil }
    }

    private mutating func goOn(
        with deletion: WaitingDeletion, after response: GatewayMessage, _ core: NodeCore, now: Moment
    ) {
        let kind: PendingRequest.Kind = .channel(deletion.request)
        let whole: PendingRequest = pending(deletion.request.sequence, kind, deletion.call)
        releaseDeletion(of: deletion.key)
        switch response {
        case .nack(let nack) where nack.retryMilliseconds != nil: finish(whole, .nack(nack))
        // An end for a channel that APNs has lost would never be sent. A catalog that lacks the channel may only lag.
        case .state(let state)
        where state.event == .end && !state.outcome.isFinal && !core.hasLostChannel(deletion.key):
            guard now.boot - deletion.since < Self.deletionWaitMilliseconds else {
                let detail: String =
                    "The channel's end has not reached APNs yet. If it is paused or scheduled, run "
                    + "`carillon channel end`; to drop it, `forget` the channel"
                let nack = Nack(.overloaded, sequence: whole.sequence, detail: detail, retryMilliseconds: 1_000)
                return finish(whole, .nack(nack))
            }
            var waiting: WaitingDeletion = deletion
            waiting.askAt = now.boot + Self.deletionPollMilliseconds
            heldDeletions[deletion.key, default: 0] += 1
            waitingDeletions.append(waiting)
        default:
            let request: ProducerMessage = .channel(deletion.request)
            if let nack = refusal(ofWaiting: request, since: deletion.since, core, now: now) {
                return finish(whole, .nack(nack))
            }
            direct(request, kind, deletion.call, core.routeCoordinator(), core, now: now) { origin in
                .channel(.delete(origin: origin, app: deletion.app, key: deletion.key))
            }
        }
    }
}
