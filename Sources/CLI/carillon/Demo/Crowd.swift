internal import CarillonAPNsSimulator
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// The demo's phones and their app. Most follow a team before the match, some follow late, and some are offline for a
/// while or to the end.
final class Crowd {
    /// Nil if the app does not send to Android.
    let android: AndroidCrowd?
    private let plan: DemoPlan
    private let control: SimulatorControl
    private let commentary: Commentary
    /// What a simulator that was already running had counted before the demo.
    private let earlierStarts: Int
    private let earlierTokens: Int
    private var phones: Int = 0
    private var tokenPhones: Int = 0
    private var reportedTokens: Int = 0
    private var resting: Range<Int> = 0..<0
    private var sleeping: Range<Int> = 0..<0
    private var done: Set<String> = []

    init(_ plan: DemoPlan, _ control: SimulatorControl, _ commentary: Commentary, hasAndroid: Bool) throws(Fault) {
        self.plan = plan
        self.control = control
        self.commentary = commentary
        android = hasAndroid ? try AndroidCrowd(control, commentary) : nil
        earlierStarts = try control.state().counter("started")
        earlierTokens = try control.issuedTokens(app: commentary.bundleID).count
        let devices: Range<Int> = try join(plan.channelDevices - plan.lateChannelDevices, hasChannels: true)
        let count = min(plan.offlineChannelDevices, devices.count / 4)
        resting = devices.lowerBound..<devices.lowerBound + count
        sleeping = resting.upperBound..<resting.upperBound + count
        try join(plan.tokenDevices - plan.lateTokenDevices, hasChannels: false)
        try android?.join(plan.androidDevices - plan.lateAndroidDevices)
    }

    /// Takes devices offline or brings them back, according to the match's progress (0 to 1).
    func change(at share: Double) throws(Fault) {
        if share >= DemoPlan.goOffline, done.insert("offline").inserted {
            try control.setOnline(false, devices: resting)
            try control.setOnline(false, devices: sleeping)
        }
        if share >= DemoPlan.comeBack, done.insert("back").inserted {
            try control.setOnline(true, devices: resting)
        }
        try reportTokens()
    }

    func addLateFollowers() throws(Fault) {
        try join(plan.lateChannelDevices, hasChannels: true)
        try join(plan.lateTokenDevices, hasChannels: false)
        try android?.join(plan.lateAndroidDevices)
    }

    func haveAllStarted() throws(Fault) -> Bool { try starts() >= phones }

    /// Waits up to 30 seconds until every phone shows the match. The final checks report those that do not.
    func awaitStarts() throws(Fault) {
        let deadline: Int64 = Clock.bootMilliseconds() + 30_000
        while try !haveAllStarted(), Clock.bootMilliseconds() < deadline { Waiting.pause(milliseconds: 50) }
        try reportTokens()
    }

    /// Nil if the simulator has counted a start for each phone and an update token for each one on iOS 17.
    func startProblem() throws(Fault) -> String? {
        let starts = try starts()
        let tokens = try issuedTokens().count
        guard starts != phones || tokens != tokenPhones else { return nil }
        return "\(starts) starts for \(phones) phones, \(tokens) update tokens for \(tokenPhones) on iOS 17"
    }

    /// Brings back the devices that were offline at the end; they get the channel's stored message.
    func everybodyBack() throws(Fault) {
        try control.setOnline(true, devices: sleeping)
    }

    /// Adds and registers phones.
    @discardableResult
    private func join(_ count: Int, hasChannels: Bool) throws(Fault) -> Range<Int> {
        guard count > 0 else { return 0..<0 }
        let type: String = MatchPayload.attributesType
        let added = try control.addDevices(count, app: commentary.bundleID, .startTokens(attributesType: type))
        let devices: [DeviceRegistration] = zip(added.devices, added.tokens).map { index, token in
            DeviceRegistration(
                user: "fan-\(index)", device: "phone-\(index)", osVersion: hasChannels ? "18.2" : "17.6",
                topics: Commentary.topics(ofFan: index), startToken: PushToken(token), attributesType: type)
        }
        try commentary.register(devices)
        phones += count
        if !hasChannels { tokenPhones += count }
        return added.devices
    }

    /// Registers the update tokens that starts have produced since the last call, as the app would.
    private func reportTokens() throws(Fault) {
        guard reportedTokens < tokenPhones else { return }
        var tokens: [TokenRegistration] = []
        for text in try issuedTokens().dropFirst(reportedTokens) {
            guard let token = PushToken(text), let index = try control.device(ofToken: text)["device"]?.integer else {
                throw Fault(.simulatorCommand, "the simulator issued an invalid update token")
            }
            tokens.append(TokenRegistration(token, user: "fan-\(index)", device: "phone-\(index)"))
        }
        if !tokens.isEmpty { try commentary.register(tokens) }
        reportedTokens += tokens.count
    }

    private func starts() throws(Fault) -> Int { try control.state().counter("started") - earlierStarts }

    private func issuedTokens() throws(Fault) -> ArraySlice<String> {
        try control.issuedTokens(app: commentary.bundleID).dropFirst(earlierTokens)
    }
}
