import Foundation

/// Keeps what must survive a relaunch in one file, which is replaced atomically. It holds no credentials.
@MainActor final class Store {
    struct State: Codable, Equatable {
        var device: String = UUID().uuidString
        var user: String?
        /// True from a sign-out until the server has heard of the next user.
        var isSignedOut: Bool = false
        var startTokens: [String: String] = [:]
        var notificationToken: String?
        var cards: CardLedger = CardLedger()
        var outbox: Outbox = Outbox()
        /// Whether the server may still know the phone as a guest's, although a user has signed in.
        var wasGuest: Bool?
        /// Whether the server has refused statuses in the list of cards, as 0.3 does.
        var omitsStatuses: Bool?
        /// The identifier of the phone that `device` names.
        var owner: String?
        /// The follows and mutes that are in force, oldest first, to repeat under a new device ID.
        var choices: [Report]?
    }

    var state: State = State()
    private var saved: State?
    private var readFailure: CarillonError?
    private let file: URL

    init(file: URL) {
        self.file = file
        guard FileManager.default.fileExists(atPath: file.path) else { return }
        do {
            state = try JSONDecoder().decode(State.self, from: Data(contentsOf: file))
            saved = state
        } catch {
            readFailure = CarillonError("Cannot read \(file.path): \(error). Sign in and follow topics again.")
        }
    }

    /// Writes the state if it has changed. Throws once after replacing a file that could not be read.
    func save() throws {
        guard state != saved else { return }
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        // A push-to-start can launch the app while the phone is locked.
        try JSONEncoder().encode(state).write(to: file, options: [.atomic, .noFileProtection])
        saved = state
        if let failure = readFailure.take() { throw failure }
    }
}
