internal import CarillonDelivery
import CarillonPrimitives

/// A node's `Sender` for FCM, with connections that open at once. FCM accepts every request, and loses a few responses.
final class FCMLoop: SimulatedSenderIO {
    private static let latencyMilliseconds: Int64 = 40

    let sender: Sender
    var inbox = SenderInbox()
    private(set) var clocks: Moment
    private let turn = SenderTurn()
    private var written: [PushRequest] = []
    private var responses = FIFO<(at: Int64, id: FlightID)>()
    private var dice: Dice

    init(seed: UInt64, now: Moment) {
        clocks = now
        sender = Sender(lanes: .fcm(lanesMax: 4_096), timeoutMilliseconds: 10_000, seed: seed)
        dice = Dice(seed: seed)
        sender.addApp(0, pool: PoolSettings(), broadcastsApart: false, now: now)
    }

    func nextDeadline(mayWrite: Bool, now: Moment) -> Int64? {
        if mayWrite, sender.routes.contains(where: sender.canDispatch) { return now.boot.milliseconds }
        return [sender.nextDeadline?.milliseconds, responses.first?.at].compactMap(\.self).min()
    }

    /// Returns the requests that have reached FCM.
    func run(under lease: SendingLease, clocks: Moment) -> [PushRequest] {
        inbox.lease = lease
        self.clocks = clocks
        while let (time, id) = responses.first, time <= now.boot.milliseconds {
            responses.removeFirst()
            if dice.chance(perMille: 3) {
                sender.failed(id, mayHaveArrived: true, isCutOff: true, now: now)
            } else {
                sender.answered(id, ProviderResponse(status: 200), now: now)
            }
        }
        turn.run(self)
        return exchange(&written, with: [])
    }

    /// Requests arrive as soon as they are chosen.
    func dropUndelivered() {}

    func settle() {
        while case let effects = sender.takeEffects(), !effects.isEmpty {
            for effect in effects { if let request = carryOut(effect, now) { written.append(request) } }
        }
    }

    private func carryOut(_ effect: SenderEffect, _ now: Moment) -> PushRequest? {
        switch effect {
        case .request(let request):
            responses.append((now.boot.milliseconds + Self.latencyMilliseconds, request.id))
            return request
        case .connect(let link): sender.routes[link.route].pool.opened(link.connection, limit: 100, now: now)
        case .ping(let link): sender.routes[link.route].pool.pong(link.connection, now: now)
        case .close(let link, _): sender.closed(link, .asked, now: now)
        case .cancel, .tell, .sizesLost, .sizesArrive: break
        }
        return nil
    }
}
