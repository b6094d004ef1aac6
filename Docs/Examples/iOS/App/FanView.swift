import ActivityKit
import CarillonKit
import SwiftUI
import UserNotifications

/// The only screen. The kit does not list topics or mutes, so the app stores the user's choices.
struct FanView: View {
    /// The backend's response to `kickoff`.
    private struct Match: Decodable {
        let activity: String
        let teams: String
        let state: MatchAttributes.ContentState
    }

    @AppStorage("isSignedIn") private var isSignedIn: Bool = false
    @AppStorage("isFollowing") private var isFollowing: Bool = false
    @AppStorage("isMuted") private var isMuted: Bool = false
    @State private var lastError: String = "None"

    var body: some View {
        Form {
            if isSignedIn {
                Section("Team Red") {
                    Toggle("Follow", isOn: $isFollowing).onChange(of: isFollowing) {
                        if isFollowing { carillon.follow("team.red") } else { carillon.unfollow("team.red") }
                    }
                    Toggle("Mute goals", isOn: $isMuted).onChange(of: isMuted) { carillon.setMuted(isMuted) }
                }
                Section("Match") {
                    button("Kick off") { try await Backend.post("kickoff") }
                    button("Start the card in the app") { try await startCard() }
                    button("Remove all cards") { await removeCards() }
                }
                Section("Phone check") {
                    button("Start card 7") { try startCheckCard() }
                    button("Allow notifications") {
                        _ = try await UNUserNotificationCenter.current().requestAuthorization(options: [.alert, .sound])
                    }
                }
                button("Sign out") { await signOut() }
            } else {
                button("Sign in") { signIn() }
            }
            Section("Diagnostics") {
                Text("Device: \(carillon.deviceID)")
                Text("Excluded from backups: \(isExcludedFromBackups ? "yes" : "no")")
                Text("Last error: \(lastError)")
            }
        }
        .onAppear { carillon.onError = { lastError = String(describing: $0) } }
    }

    private func button(_ title: String, action: @escaping @MainActor () async throws -> Void) -> some View {
        Button(title) {
            Task {
                do { try await action() } catch { lastError = String(describing: error) }
            }
        }
    }

    private func signIn() {
        carillon.signIn(user: Backend.user)
        isSignedIn = true
    }

    /// Signing out also removes the device's cards, topics and mutes.
    private func signOut() async {
        await carillon.signOut()
        (isSignedIn, isFollowing, isMuted) = (false, false, false)
    }

    /// Shows the match without a push-to-start. The kit registers the card, and pushes then update it.
    private func startCard() async throws {
        let match = try JSONDecoder().decode(Match.self, from: await Backend.post("kickoff"))
        try carillon.start(MatchAttributes(teams: match.teams), state: match.state, activity: match.activity)
    }

    private func startCheckCard() throws {
        let state = MatchAttributes.ContentState(home: 0, away: 0, minute: 0, cheers: 0, isOver: false)
        try carillon.start(MatchAttributes(teams: "Card 7"), state: state, activity: "match/check-\(carillon.deviceID)")
    }

    private func removeCards() async {
        let names = Activity<MatchAttributes>.activities.compactMap { $0.attributes.carillon?.activity }
        for name in names { await carillon.end(name) }
    }

    /// Only the phone check needs this.
    private var isExcludedFromBackups: Bool {
        let directory = URL.applicationSupportDirectory.appendingPathComponent("CarillonKit")
        return (try? directory.resourceValues(forKeys: [.isExcludedFromBackupKey]))?.isExcludedFromBackup == true
    }
}
