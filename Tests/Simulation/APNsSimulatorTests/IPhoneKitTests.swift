import CarillonSimulatedAPNs
import LiveActivity
import Testing

@testable import CarillonAPNsSimulator

/// When the app on a simulated iPhone notices its cards.
@Suite struct IPhoneKitTests {
    private static let bundle: String = "com.example.cricket"

    private var world = SimulatedAPNs(
        rules: Rules(), apps: [SimulatedApp(bundleID: bundle, teamID: "TEAM000001")], keys: [], seed: 1)
    private var outbox = AppOutbox()
    private var now: Int64 = 0

    /// Lets a minute pass, and returns how many cards the app has listed in it.
    private mutating func run(_ kit: inout IPhoneKit, isOpened: Bool = false) -> Int? {
        var count: Int?
        for second in 0..<60 {
            kit.run(&world, &outbox, isOpened: isOpened && second == 0, now: now)
            while let request = outbox.begin(now: now) {
                count = request.fields["cards"]?.array?.count ?? count
                outbox.finish(request, NodeLink.Response(status: 200, body: [:]), now: now)
            }
            now += 1_000
        }
        return count
    }

    private mutating func start(_ name: String, channel: String?, sentAt: Int64? = nil) throws {
        let rest = #""channel":\#(channel != nil)"# + (sentAt.map { #","sent_at_ms":\#($0)"# } ?? "")
        let json = #"{"carillon":{"activity":"\#(name)","instance":1,"generation":1,\#(rest)}}"#
        _ = try world.startActivity(
            CardAttributes(type: "Match", json: Array(json.utf8)), state: Array("{}".utf8), channel: channel,
            bundleID: Self.bundle, device: 0, now: now)
    }

    @Test(arguments: [5_000, 5_001] as [Int64], [true, false])
    mutating func aPromptCardIsNotListed(delay: Int64, isOnChannel: Bool) throws {
        let change = try ProfileChange(ControlMembers([:]))
        var kit = try IPhoneKit(bundleID: Self.bundle, attributesType: nil, change, in: &world, now: now)
        kit.behavior.channelStartWakesApp = true
        let channel = try world.addChannel(bundleID: Self.bundle, policy: .mostRecent, nowMilliseconds: now)
        var counts: [Int?] = [run(&kit), run(&kit)]
        try start("a", channel: isOnChannel ? channel : nil, sentAt: now - delay)
        counts += [run(&kit), run(&kit)]
        try start("b", channel: channel, sentAt: now)
        counts.append(run(&kit))
        #expect(counts == [0, nil, delay > 5_000 ? 1 : nil, nil, 2])
    }

    @Test func theTimeInAStringAttributeIsRead() {
        let json = #"{"url":"app://a#carillon_sent_at_ms=77&carillon=1:1:channel:a%2F7"}"#
        let card = CardIdentity(CardAttributes(type: "Match", json: Array(json.utf8)))
        #expect(card?.activity == "a/7" && card?.sentAt == 77)
    }

    @Test mutating func aCardOnAChannelIsNoticedOnlyWhenTheAppRuns() throws {
        let change = try ProfileChange(ControlMembers([:]))
        var kit = try IPhoneKit(bundleID: Self.bundle, attributesType: nil, change, in: &world, now: now)
        let channel = try world.addChannel(bundleID: Self.bundle, policy: .mostRecent, nowMilliseconds: now)
        var counts: [Int?] = [run(&kit)]
        try start("a", channel: channel)
        counts += [run(&kit), run(&kit, isOpened: true)]
        try start("b", channel: channel)
        counts.append(run(&kit))
        try start("c", channel: nil)
        counts.append(run(&kit))
        kit.behavior.channelStartWakesApp = true
        try start("d", channel: channel)
        counts.append(run(&kit))
        #expect(counts == [0, nil, 1, nil, 3, 4])
        let profile = try #require(world.device(0)).profile
        #expect(profile.keepsLastLowPriority == true && profile.hasStartBudget)
    }
}
