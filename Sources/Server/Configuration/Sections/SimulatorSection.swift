/// `[simulator]`: `carillon apns-simulator`.
package struct SimulatorSection: Sendable, Hashable {
    /// What a simulated phone does with an update whose timestamp equals that of its current state. Apple does not
    /// document this (Docs/APNs.md 4.3).
    package enum TimestampReading: String, Sendable, CaseIterable {
        /// The device shows an update only if its timestamp is larger.
        case strict
        /// The device also shows an update with an equal timestamp.
        case equal
    }

    /// The address on which the simulator listens.
    package var host = "127.0.0.1"
    /// Port of device pushes and broadcasts.
    package var sendPort = 7_443
    /// Port of channel management.
    package var managePort = 7_444
    /// The path of the Unix socket on which the simulator takes commands.
    package var controlSocket = "data/simulator/control.sock"
    /// The directory of the simulator's CA certificate and APNs signing keys.
    package var credentialsDirectory = "data/simulator"
    /// Milliseconds between a request and its response.
    package var responseDelayMilliseconds = 50
    /// Whether a simulated phone shows an update whose timestamp equals that of its current state.
    package var timestampReading = TimestampReading.strict
    /// The age in seconds above which a simulated phone ignores an update's timestamp; 0 turns the check off.
    package var pastLimitSeconds = 0
    /// The maximum number of simulated devices.
    package var devices = 200_000
    /// How many devices of each app subscribe to every new channel.
    package var followers = 0
    /// Whether `carillon node` also starts the simulator, in a cluster of one.
    package var startsWithNode = false
    /// Whether phones have time limits, delays and budgets, which the following properties set.
    package var realisticPhones: Bool = false
    package var strictPhones: Bool = false
    package var timeScale: Int = 1
    package var lowPriorityDelaySeconds: Int = 60
    package var updateBudget: Int = 240
    package var reducedUpdateBudget: Int = 20
    package var startBudget: Int = 10
    package var budgetPeriodSeconds: Int = 3_600

    /// Creates the default settings.
    package init() {}
}

extension SimulatorSection: SettingsSection {
    static let fields: [Field<Self>] = [
        .text("host", \.host, .host, "Address to listen on."),
        .integer("send_port", \.sendPort, 1...65535, "Port for device pushes and broadcasts."),
        .integer("manage_port", \.managePort, 1...65535, "Port for channel management."),
        .path(
            "control_socket", \.controlSocket,
            "Unix socket for simulator commands and the demo. The path is limited to 107 bytes."),
        .path(
            "credentials_dir", \.credentialsDirectory,
            "Directory for the simulator's CA (ca.pem) and APNs keys, created at its first start."),
        .integer("answer_delay_ms", \.responseDelayMilliseconds, 0...60_000, "Delay before each response."),
        .word(
            "stamp_reading", \.timestampReading,
            """
            Whether a device applies an update with the same timestamp as its current state. Apple does not document \
            this, so test both.
            """),
        .integer(
            "past_limit_s", \.pastLimitSeconds, 0...86_400,
            """
            Devices ignore updates with a timestamp older than this; 0 turns the check off. Apple documents no limit; \
            reports range from 10 to 200 s.
            """
        ),
        .integer(
            "devices", \.devices, 1...10_000_000,
            "Maximum simulated devices. The simulator holds at most 200,000."),
        .integer(
            "followers", \.followers, 0...10_000_000,
            "Simulated devices per app that subscribe to each new channel. --devices overrides it."),
        .boolean(
            "starts_with_node", \.startsWithNode,
            "Start and stop the simulator with `carillon node`. For single-node clusters only."),
        .boolean(
            "realistic_phones", \.realisticPhones,
            "Phones apply the 8 and 12 hour limits, delay priority 5, and silently drop pushes over their budgets."),
        .boolean(
            "strict_phones", \.strictPhones,
            "iPhones drop, hold back or silence every push that a real one reportedly may (Docs/APNs.md 4.10)."),
        .integer(
            "time_scale", \.timeScale, 1...86_400,
            "Simulated seconds per real second, for the limits, delay and budgets of realistic phones."),
        .integer(
            "low_priority_delay_s", \.lowPriorityDelaySeconds, 0...86_400,
            "Assumption: how long a realistic phone delays a push of priority 5 or 1."),
        .integer(
            "update_budget", \.updateBudget, 0...1_000_000,
            "Assumption: priority-10 updates that a realistic phone shows per budget period; 0 is unlimited."),
        .integer(
            "reduced_update_budget", \.reducedUpdateBudget, 0...1_000_000,
            "Assumption: the update budget of a phone with frequent updates off; 0 is unlimited."),
        .integer(
            "start_budget", \.startBudget, 0...1_000_000,
            "Assumption: starts that a realistic phone accepts per budget period; 0 is unlimited."),
        .integer(
            "budget_period_s", \.budgetPeriodSeconds, 1...604_800,
            "Assumption: the time in which a realistic phone's empty budget refills."),
    ]
}
