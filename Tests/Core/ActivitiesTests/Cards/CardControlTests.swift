import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards

/// What the card stories leave out: apps without the kit or `identify_cards`, own channels, and stored forms.
@Suite struct CardControlTests {
    private func match(identifies: Bool) -> Stadium {
        var stadium = identifies ? Stadium(renewAfter: 0, fans: []) : Stadium()
        stadium.add([Stadium.fan("ann", os: "17.2"), Stadium.fan("bob")])
        return stadium
    }

    private func change(_ user: String, _ body: (inout DeviceUpdate) -> Void) -> DeviceUpdate {
        var update = DeviceUpdate(name: Stadium.fan(user).name)
        body(&update)
        return update
    }

    private func request(_ operation: CardInput.Operation) -> OwnerInput {
        .cards(
            CardInput(
                origin: 1, operation, key: CoreDriver.activity(),
                name: DeviceName(app: 0, user: Array("ann".utf8), device: [])))
    }

    @Test(arguments: [false, true]) func mutedDevicesAreStartedAndUpdatedWithoutAlerts(identifies: Bool) {
        var stadium = match(identifies: identifies)
        stadium.add([change("ann") { $0.traits.muted = true }, change("bob") { $0.mutedTopics = [Array("red".utf8)] }])
        stadium.deliver(Stadium.start())
        #expect(stadium.started == ["ann", "bob"] && stadium.starts.allSatisfy(\.isSilentStart))
        #expect(stadium.starts.count { $0.has("TVU=") } == 1)
        stadium.reportToken(of: "ann")
        stadium.crash()
        stadium.arrived = []
        stadium.deliver(CoreDriver.event("goal", alerts: true))
        #expect(
            stadium.arrived.map { "\($0.address) \($0.item.quiet)" }.sorted() == [
                "Q0g= false", "TVU= true", "tann true",
            ])
        stadium.deliver(Stadium.event("end", .end))
        stadium.run(after: 8 * Stadium.hour)
        #expect(Set(stadium.unwantedChannels).count == 2)
    }

    @Test(arguments: [false, true]) func endingATopicEndsItsCardUntilItIsFollowedAgain(identifies: Bool) {
        var stadium = match(identifies: identifies)
        stadium.deliver(Stadium.start())
        stadium.reportToken(of: "ann")
        stadium.add([change("ann") { $0.endedTopics = [Array("red".utf8)] }])
        stadium.run()
        #expect(stadium.receivers(of: "dismissal-date") == ["tann"])
        stadium.reportToken(of: "ann", end: .dismissed)
        stadium.crash()
        stadium.add([change("ann") { $0.addedTopics = [Array("red".utf8)] }])
        stadium.run()
        #expect(stadium.started == ["ann", "ann", "bob"] && stadium.starts.last?.isSilentStart == true)
    }

    @Test func withoutIdentifiedCardsOnlyATokenEndsATopicsCard() {
        var stadium = match(identifies: false)
        stadium.deliver(Stadium.start())
        stadium.add(["ann", "bob"].map { user in change(user) { $0.endedTopics = [Array("red".utf8)] } })
        stadium.run()
        stadium.reportToken(of: "ann")
        stadium.add([change("bob") { $0.addedTopics = [Array("red".utf8)] }])
        stadium.run()
        #expect(stadium.receivers(of: "dismissal-date") == ["tann"] && stadium.started == ["ann", "bob"])
    }

    @Test func anEndedTopicOutlastsAFailoverWithoutIdentifiedCards() {
        var stadium = match(identifies: false)
        stadium.deliver(Stadium.start())
        stadium.reportToken(of: "ann")
        stadium.driver.core.maySend = false
        stadium.add([change("ann") { $0.endedTopics = [Array("red".utf8)] }])
        stadium.crash()
        stadium.run()
        #expect(stadium.receivers(of: "dismissal-date") == ["tann"])
    }

    @Test func aNewDeviceIDKeepsACardThatTheAppCannotIdentify() {
        var stadium = match(identifies: false)
        stadium.deliver(Stadium.start())
        var renamed = Stadium.fan("bob", topics: [])
        (renamed.name.device, renamed.topics) = (Array("new".utf8), nil)
        stadium.add([renamed])
        stadium.run()
        #expect(stadium.started == ["ann", "bob"] && stadium.driver.starts().contains("new channel"))
    }

    @Test func aUsersRestartAddsNoRecordOutsideTheAudience() {
        var (stadium, tablet) = (match(identifies: true), Stadium.fan("tablet", topics: ["blue"]))
        (tablet.name.user, tablet.name.device) = (Array("ann".utf8), Array("ipad".utf8))
        stadium.add([tablet])
        stadium.deliver(Stadium.start())
        stadium.send(request(.end))
        stadium.send(request(.restart))
        stadium.run()
        #expect(stadium.started == ["ann", "ann", "bob"] && stadium.driver.starts().count == 2)
    }

    @Test(arguments: [false, true]) func aProducersEndCoversTheUsersLaterDevices(identifies: Bool) {
        var stadium = match(identifies: identifies)
        stadium.deliver(Stadium.start())
        stadium.reportToken(of: "ann")
        #expect(stadium.send(request(.end)).replies == [.cards(.changed(devices: 1))])
        stadium.crash()
        var tablet = Stadium.fan("tablet")
        (tablet.name.user, tablet.name.device) = (Array("ann".utf8), Array("ipad".utf8))
        stadium.add([tablet])
        stadium.run()
        #expect(stadium.receivers(of: "dismissal-date") == ["tann"] && stadium.started == ["ann", "bob"])
        #expect(stadium.send(request(.restart)).refusals == (identifies ? [] : ["bad-field"]))
        stadium.run()
        #expect(stadium.started == (identifies ? ["ann", "ann", "bob", "tablet"] : ["ann", "bob"]))
    }

    @Test func aStartLosesItsOwnChannelOnIOS17AndIsNeverStale() {
        var (stadium, start) = (match(identifies: true), Stadium.start())
        start.audience?.followsChannel = true
        start.payload = Array(
            #"{"aps":{"event":"start","attributes":{},"input-push-channel":"Q0g=","stale-date":1700000000}}"#.utf8)
        stadium.deliver(start)
        #expect(stadium.starts.filter { $0.has("input-push") }.map(\.address) == ["bob"])
        #expect(stadium.starts.count { $0.staleDate ?? 0 > $0.item.expirationSeconds } == 2)
        #expect(stadium.driver.starts() == ["iphone pending", "iphone channel"])
    }

    @Test func aStartsFallbackExpiresWithTheStart() {
        var (stadium, start) = (Stadium(), CoreDriver.start("s", fallback: true))
        stadium.add([change("u1") { $0.tokens = [.init(Destination(kind: .ordinaryToken, app: 0, address: [97]))] }])
        start.lifecycle.startExpirationSeconds = 1_800
        stadium.deliver(start)
        #expect(stadium.arrived.map(\.item.expirationSeconds) == [CoreDriver.start / 1_000 + 1_800])
    }
}
