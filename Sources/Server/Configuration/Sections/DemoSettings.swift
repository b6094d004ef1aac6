/// `[demo]`: the size of `carillon demo`.
package struct DemoSettings: Sendable, Hashable {
    /// The number of simulated phones that get the match through a broadcast channel.
    package var channelDevices = 3_000
    /// The number of simulated phones that get the match through an update token of their own.
    package var tokenDevices = 300
    /// Share of the devices that are offline for a while, in percent.
    package var offlinePercent = 10
    /// Share of the devices that join late, in percent.
    package var latePercent = 10
    /// Seconds that the match takes.
    package var durationSeconds = 60

    /// Creates the default settings.
    package init() {}
}

extension DemoSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer("channel_devices", \.channelDevices, 1...1_000_000, "Simulated devices subscribed to the channel."),
        .integer("token_devices", \.tokenDevices, 1...100_000, "Simulated devices with their own update token."),
        .integer("offline_percent", \.offlinePercent, 0...90, "Share of devices that go offline for a while."),
        .integer("late_percent", \.latePercent, 0...90, "Share of devices that join during the match."),
        .integer("duration_s", \.durationSeconds, 5...86_400, "Duration of the simulated match."),
    ]
}
