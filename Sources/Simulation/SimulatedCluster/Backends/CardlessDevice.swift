internal import LiveActivity
internal import Wire

/// A user's second device, which can show no card and so gets an activity's alerts as notifications.
final class CardlessDevice {
    let token: String
    private var alerts: Set<Int> = []
    private let activity: BackendActivity

    init(of activity: BackendActivity, token: String, client: StoryClient) {
        self.activity = activity
        self.token = token
        // The first user may be erased.
        var profile = DeviceRegistration(
            user: activity.context.user(1), device: "tablet\(activity.index)",
            topics: [BackendStyle.topic(of: activity.index)])
        profile.ordinaryToken = PushToken(token)
        var lines = JSONLines()
        lines.append(profile.line)
        client.send { [lines] in .devices(DeviceRequest(sequence: $0, app: Story.app, .update(lines))) }
    }

    /// The `notification` of a call with this alert.
    static func keys(ofAlert number: Int) -> String { #"{"thread-id":"thread\#(number)","goal":\#(number)}"# }

    /// Records a push, and returns what is wrong with it.
    func problem(with push: StoryPush) -> String? {
        guard push.isFallback, let number = push.alertNumber else { return "a device without cards gets a card's push" }
        guard let name = push.root["carillon"]?["activity"]?.string else { return "a notification names no activity" }
        guard push.root["goal"]?.integer == Int64(number), push.root["aps"]?["thread-id"]?.string == "thread\(number)"
        else { return "the notification of alert \(number) of \(name) lacks that alert's keys" }
        let run: Int = Feed.run(ofAlert: number)
        guard name == activity.name, !activity.isDamaged, run >= activity.firstRun else { return nil }
        return alerts.insert(number).inserted || activity.mayRingAgain(in: run)
            ? nil : "\(name) sends alert \(number) twice as a notification"
    }
}
