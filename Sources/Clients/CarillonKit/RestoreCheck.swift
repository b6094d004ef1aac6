import Foundation

/// Notices a state file that came from another phone, and gives this phone a device ID of its own.
@MainActor final class RestoreCheck {
    private static let retryInterval: TimeInterval = 5

    private let phone: any Phone
    private let store: Store
    /// The state as it was read, until it is known whose it is.
    private var unconfirmed: Store.State?
    private var isRetrySet: Bool = false

    init(phone: any Phone, store: Store) {
        self.phone = phone
        self.store = store
        unconfirmed = store.state
        run()
    }

    /// False while a request could change another phone's record. A file without an owner is taken to be this phone's.
    var maySend: Bool { unconfirmed?.owner == nil }

    func run() {
        guard let file = unconfirmed, let identifier = phone.identifier else { return }
        if let owner = file.owner, owner != identifier {
            store.state = store.state.separated(from: file)
            phone.log("This phone has a new device ID, because its state file came from another phone.")
        }
        store.state.owner = identifier
        unconfirmed = nil
    }

    /// Calls `action` when the phone may have been unlocked.
    func retry(_ action: @escaping @MainActor () -> Void) {
        guard !isRetrySet else { return }
        isRetrySet = true
        phone.after(Self.retryInterval) { [weak self] in
            self?.isRetrySet = false
            action()
        }
    }
}

extension Store.State {
    /// Bounds the file of an app whose backend removes the topics that it follows.
    private static let choicesMax: Int = 1024

    /// Queues a change of a topic or mute, and remembers it unless a new device has it by default.
    mutating func choose(_ report: Report) {
        outbox.put(report)
        let others: [Report] = (choices ?? []).filter { $0.subject != report.subject }
        let lasts: Bool = report.body.addTopics != nil || report.body.muteTopics != nil || report.body.muted == true
        choices = lasts ? Array((others + [report]).suffix(Self.choicesMax)) : others
    }

    /// Keeps the user and their choices. A token from `file` would make the server move the other phone's record here.
    fileprivate func separated(from file: Store.State) -> Store.State {
        var state = Store.State(user: user, isSignedOut: isSignedOut, choices: choices)
        state.startTokens = startTokens.filter { $0.value != file.startTokens[$0.key] }
        if notificationToken != file.notificationToken { state.notificationToken = notificationToken }
        for choice in choices ?? [] { state.outbox.put(choice) }
        return state
    }
}
