import Foundation

/// Keeps what must survive a relaunch. It holds no credentials.
@MainActor final class Store {
    struct State: Codable, Equatable {
        var device: String = UUID().uuidString
        var user: String?
        /// True from a sign-out until the server has heard of the next user.
        var isSignedOut: Bool = false
        var startTokens: [String: String] = [:]
        var notificationToken: String?
        var cards = CardLedger()
        var outbox = Outbox()
        /// The guest's choices, while the server may still know the phone as a guest's although a user has signed in.
        var guestChoices: [Report]?
        /// When the server learned of the last sign-out.
        var signOutAcceptedAt: Date?
        /// The identifier of the phone that `device` names.
        var owner: String?
        /// The follows and mutes that are in force, oldest first, to repeat under a new device ID.
        var choices: [Report]?
        /// The build of the app's last launch.
        var appBuild: String?
    }

    var state = State()
    private var saved: State?
    private var readFailure: CarillonError?
    private let file: any StateFile

    init(file: any StateFile) {
        self.file = file
        do {
            saved = try file.read()
            state = saved ?? state
        } catch {
            readFailure = CarillonError("\(error). Sign in and follow topics again.")
        }
    }

    /// Writes the state if it has changed. Throws once after replacing a file that could not be read.
    func save() throws {
        guard state != saved else { return }
        try file.write(state)
        saved = state
        if let failure = readFailure.take() { throw failure }
    }
}
