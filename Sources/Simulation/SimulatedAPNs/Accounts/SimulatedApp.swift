/// An app that the simulated developer account knows.
package struct SimulatedApp: Hashable, Sendable {
    /// Bundle ID, compared exactly.
    package var bundleID: String
    /// Team that owns it: ten characters, the `iss` of its provider tokens.
    package var teamID: String
    /// Whether the Broadcast capability is switched on (Docs/APNs.md 2.4).
    package var broadcastEnabled: Bool
    /// Most channels; Apple's limit is 10,000 per environment.
    package var channelsMax: Int

    /// Describes an app.
    package init(bundleID: String, teamID: String, broadcastEnabled: Bool = true, channelsMax: Int = 10_000) {
        self.bundleID = bundleID
        self.teamID = teamID
        self.broadcastEnabled = broadcastEnabled
        self.channelsMax = channelsMax
    }

    /// The topic of its Live Activities.
    package var liveActivityTopic: String { bundleID + PushType.liveActivitySuffix }
}
