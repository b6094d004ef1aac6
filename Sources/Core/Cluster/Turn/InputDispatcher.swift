import CarillonActivityTypes
import CarillonOwner
import CarillonPrimitives

/// Gives each input to the part that handles it, and carries out the effects.
final class InputDispatcher {
    private let owner: OwnerCore
    private let lease: LeaseKeeper
    private let bridge: OwnerBridge
    private let health: DegradationMonitor
    private let channels: ChannelService
    private let leadership: Leadership
    private let intake: RequestIntake
    private let loop: EffectLoop
    private let drain: Drain
    private let control: ControlReceiver
    private let replication: ReplicationReceiver
    private let cleanReleases: CleanReleases

    init(
        _ owner: OwnerCore, _ lease: LeaseKeeper, _ bridge: OwnerBridge, _ health: DegradationMonitor,
        _ channels: ChannelService, _ leadership: Leadership, _ intake: RequestIntake, _ loop: EffectLoop,
        _ drain: Drain, _ control: ControlReceiver, _ replication: ReplicationReceiver, _ cleanReleases: CleanReleases
    ) {
        self.owner = owner
        self.lease = lease
        self.bridge = bridge
        self.health = health
        self.channels = channels
        self.leadership = leadership
        self.intake = intake
        self.loop = loop
        self.drain = drain
        self.control = control
        self.replication = replication
        self.cleanReleases = cleanReleases
    }

    func handle(_ input: NodeInput, now: Moment) {
        let now = lease.check(at: now)
        switch input {
        case .request(let request): intake.request(request, now: now)
        case .channel(let request): channels.channel(request, now: now)
        case .control(let message, let header): control.receive(message, header, now: now)
        case .replication(let message, let header): replication.receive(message, header, now: now)
        case .cardLists(let lists): owner.receive(lists, now: now)
        case .stored(let batch): health.stored(upTo: batch, now: now)
        case .storeFailed(let batch, let cause): health.storeFailed(batch, cause, now: now)
        case .report(let reports):
            cleanReleases.record(reports, now: now.boot)
            bridge.tellOwner(.report(reports), now: now)
        case .acceptLoss(let origin, let shards): leadership.acceptLoss(of: shards, for: origin, now: now)
        case .remove(let origin, let name, let acceptsLoss):
            leadership.remove(named: name, acceptsLoss: acceptsLoss, for: origin, now: now)
        case .placement(let origin, let request): leadership.handle(request, for: origin, now: now)
        case .drain(let isFinal): drain.beginDrain(isFinal: isFinal, now: now)
        case .reach(let reach): health.recordReach(reach, now: now.boot)
        case .tick: break
        }
        loop.settle(now: now)
    }

    /// Applies the app settings in `new`, and starts serving the stored data of apps that were added. `new.apps` must
    /// begin with the apps known so far, in the same order.
    func useApps(of new: OwnerSettings, now: Moment) {
        let now = lease.check(at: now)
        let known = owner.settings.apps.count
        owner.loader.useApps(of: new, now: now)
        channels.use(owner.settings)
        guard new.apps.count > known else { return }
        channels.showChannels(of: Set(new.apps.dropFirst(known)), now: now)
        owner.loader.adoptUnread(firstApp: known, now: now)
        bridge.translateOwner(now: now)
        loop.settle(now: now)
    }
}
