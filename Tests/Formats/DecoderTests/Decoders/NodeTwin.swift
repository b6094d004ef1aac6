import CarillonActivityTypes
import CarillonCluster
import CarillonDelivery
import CarillonGateway
import CarillonPrimitives
import LiveActivity
import Wire

/// A node in the middle of its life that can be had again and again: what one input does to it, the next does not see.
final class NodeTwin {
    static let start = Moment(wallMilliseconds: 1_800_000_000_000, bootMilliseconds: 1_000_000)

    let core: NodeCore
    private(set) var now: Moment
    var gateway = Gateway(NodeTwin.gatewaySettings)
    /// The frames of everything that the gateway has sent to callers.
    private(set) var responses: [[[UInt8]]] = []
    private var effects: [NodeEffect] = []

    init(_ core: NodeCore, now: Moment) {
        self.core = core
        self.now = now
    }

    func handle(_ input: NodeInput) {
        core.handle(input, now: now)
        settle()
    }

    /// Does something to the core that no message does.
    func change(_ body: (NodeCore, Moment) -> Void) {
        body(core, now)
        settle()
    }

    /// Ends turns until nothing is left to be done at once, with a disk that takes everything and an APNs that takes
    /// every push; what the node says to others is lost.
    func settle() {
        endTurn()
        for _ in 0..<8 where !effects.isEmpty {
            let wanted = effects
            effects = []
            for effect in wanted { carryOut(effect) }
            endTurn()
        }
        effects = []
    }

    private func endTurn() {
        gateway.watch(core, now: now)
        _ = obeyGateway()
        core.endTurn(now: now)
        core.takeEffects(into: &effects)
    }

    /// Carries out the gateway's effects. Returns whether the core was given work; only then is a turn worth its time.
    func obeyGateway() -> Bool {
        var wanted: [GatewayEffect] = []
        gateway.takeEffects(into: &wanted)
        var hasWork = false
        for effect in wanted {
            switch effect {
            case .input(let input):
                core.handle(input, now: now)
                hasWork = true
            case .response(let response, _), .receipt(let response, _): responses.append(response.frames)
            case .inspect(_, let origin, _), .reload(let origin, _): gateway.finish(origin, document: Array("{}".utf8))
            default: break
            }
        }
        return hasWork
    }

    private func carryOut(_ effect: NodeEffect) {
        switch effect {
        case .reply(let origin, let reply): gateway.reply(origin, reply)
        case .receipt(let receipt): gateway.sendReceipt(receipt, now: now)
        case .store(let batch, _, _): core.handle(.stored(batch: batch), now: now)
        case .offer(let item, let destinations):
            let reports = destinations.map {
                LaneReport(item, to: $0, .accepted)
            }
            core.handle(.report(reports), now: now)
        case .manage(let intent, _, let operation):
            var response = ChannelAnswer.listed([])
            if case .create = operation { response = .created(channelID: Array("channel\(intent)".utf8)) }
            core.handle(.channel(.answered(intent: intent, response: response)), now: now)
        default: break
        }
    }

    /// Lets the timers run out that the input may have set: of names with the defaults, of nodes within a second.
    func live(_ pauses: [Int64] = [10, 1_000, 60_000, 13 * 3_600_000]) {
        for pause in pauses {
            now = now.advanced(byMilliseconds: pause)
            settle()
        }
    }
}
