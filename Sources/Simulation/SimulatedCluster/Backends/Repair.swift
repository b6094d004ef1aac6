internal import Codes
internal import Wire

/// One interruption of an activity: its backend stops, an admin may run a command, and the backend starts again. Each
/// step waits until no attempt of an earlier request can still arrive, as the manual demands for conflicting changes.
final class Repair {
    enum Kind {
        /// After a deploy that has sent too high a revision.
        case reset
        /// A reset that also removes the cards.
        case removal
        /// An admin ends the cards, which keep their last state, and resets the name.
        case end
        case forget
        /// The backend is down for longer than its activity may be idle.
        case outage
    }

    private enum Phase {
        case stopping
        case misbehaving
        case ending
        case commanding
        case silent(until: Int64)
    }

    let kind: Kind
    private var phase: Phase = .stopping
    private let context: CallerContext

    init(_ kind: Kind, _ context: CallerContext) {
        self.kind = kind
        self.context = context
    }

    /// Takes the next step, and returns whether the backend may start again.
    func step(_ caller: any BackendCaller, _ feed: Feed) -> Bool {
        guard context.requests.isSettled else { return false }
        switch (phase, kind) {
        case (.stopping, .outage): phase = .silent(until: context.requests.now + Backends.idleMilliseconds + 3_000)
        case (.stopping, .reset):
            caller.sendTooHighRevision(feed)
            phase = .misbehaving
        case (.stopping, .end): end()
        case (.stopping, _), (.misbehaving, _), (.ending, _): command()
        case (.commanding, _): return true
        case (.silent(let until), _): return context.requests.now >= until
        }
        return false
    }

    private func end() {
        guard let target = context.target() else { return }
        phase = .ending
        context.requests.send(isAdmin: true, expecting: [.ended]) {
            .devices(DeviceRequest(sequence: $0, app: Story.app, .operate(target, .endActivity(removesCards: false))))
        }
    }

    private func command() {
        guard let target = context.target() else { return }
        phase = .commanding
        let reset: ActivityOperation = .resetActivity(removesCards: kind == .removal, skipsEnded: false)
        context.requests.send(isAdmin: true) { [kind] in
            kind == .forget
                ? .forget(Forget(sequence: $0, target: target))
                : .devices(DeviceRequest(sequence: $0, app: Story.app, .operate(target, reset)))
        } completion: { [unowned self] _ in
            context.use.record(kind == .forget ? .forget : kind == .end ? .adminEnds : .resets)
        }
    }
}
