internal import Wire

/// Erases one user. Their phone must then get nothing but removals, and no disk may keep its tokens (I36).
final class Eraser {
    private enum Phase {
        case waiting
        /// The app has stopped. Two nodes' clocks decide what an erasure covers, so it must be silent for a while.
        case silent(since: Int64?)
        case erasing
        case erased(at: Int64)
    }

    private static let silenceMax: Int64 = 20_000

    private var phase: Phase = .waiting
    /// Whether the erasure may not hold, after a loss of data or with a clock that was off by more than `silenceMax`.
    private var isExcused: Bool = false
    private let phone: BackendPhone
    private let dueAt: Int64
    private let use: FeatureUse
    private let requests: RequestGroup

    init(_ phone: BackendPhone, at dueAt: Int64, use: FeatureUse, client: StoryClient) {
        self.phone = phone
        self.dueAt = dueAt
        self.use = use
        requests = RequestGroup(client: client)
    }

    /// Whether the request is under way, which backends must not race with a start.
    var isErasing: Bool { !requests.isSettled }
    var isBusy: Bool { erasedAt == nil }

    private var erasedAt: Int64? { if case .erased(let time) = phase { time } else { nil } }

    func excuse() { isExcused = true }

    /// `isStartOpen` says whether a backend may still retry a start. The erasure would change its stored audience, and
    /// the retry would then be refused as another event.
    func step(isStartOpen: Bool) {
        let clockError: Int64 = requests.clockError
        switch phase {
        case .waiting where requests.now >= dueAt:
            phone.leave()
            phase = .silent(since: nil)
        case .silent(nil) where phone.isSettled: phase = .silent(since: requests.now)
        case .silent(let since?) where requests.now > since + min(clockError, Self.silenceMax) && !isStartOpen:
            if clockError > Self.silenceMax { excuse() }
            erase()
        default: break
        }
    }

    private func erase() {
        phase = .erasing
        requests.send { [user = phone.user] in
            .devices(DeviceRequest(sequence: $0, app: Story.app, .erase, user: user))
        } completion: { [unowned self] _ in
            phase = .erased(at: requests.now)
            use.record(.erasure)
        }
    }

    func problem(with push: StoryPush, calmAt: Int64) -> String? {
        guard let erasedAt, !isExcused, requests.now > max(erasedAt + Story.latencyMilliseconds, calmAt),
            phone.tokens.contains(push.address), !push.isRemoval
        else { return nil }
        return "\(phone.user) gets a push, though erased at \(erasedAt) ms"
    }

    /// The tokens that no disk may have.
    var erasedTokens: [String] { erasedAt == nil || isExcused ? [] : phone.tokens }
}
