internal import CarillonDelivery
internal import LiveActivity
internal import Wire

/// An admin who pauses and resumes the app during the faults, and what must hold meanwhile (I41).
final class PausingAdmin {
    /// Guarantee 14 allows pushes for this long after the pause's response.
    private static let stopMilliseconds: Int64 = 2_000

    private(set) var pauseCount: Int = 0
    /// When the pause was acknowledged; nil once a resume is on its way.
    private var pausedAt: Int64?
    /// When the next request is sent; `.max` while one is open.
    private var nextAt: Int64
    private var dice: Dice
    private let client: StoryClient
    private let until: Int64

    init(seed: UInt64, until: Int64, client: StoryClient) {
        self.until = until
        self.client = client
        dice = Dice(seed: seed ^ 0x1f83_d9ab_fb41_bd6b)
        nextAt = dice.between(3_000, 12_000)
    }

    /// Whether the app is paused, or a request is on its way.
    var mayBePaused: Bool { pausedAt != nil || nextAt == .max }

    func step() {
        let pauses: Bool = pausedAt == nil
        guard client.now >= nextAt, !pauses || client.now < until else { return }
        pausedAt = nil
        nextAt = .max
        client.send(isAdmin: true) { sequence in
            var request = PlacementRequest(pauses ? .pauseApp : .resumeApp, app: Story.app)
            request.sequence = sequence
            return .placement(request)
        } completion: { [unowned self] _ in
            if pauses {
                pausedAt = client.now
                pauseCount += 1
            }
            nextAt = min(until, client.now + dice.between(1_000, 20_000))
        }
    }

    /// What is wrong with a push that leaves a node now.
    func problem(with request: PushRequest, now: Int64) -> String? {
        guard let pausedAt, request.destination.app == 0, now > pausedAt + Self.stopMilliseconds else { return nil }
        // Only the silent ends of a sign-out and of an admin pass.
        guard !request.item.passesPause || request.item.event != .end else { return nil }
        return "sends a push \(now - pausedAt) ms after its app was paused"
    }
}
