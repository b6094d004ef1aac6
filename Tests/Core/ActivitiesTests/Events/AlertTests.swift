import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards

/// Alerts, priorities and other things that a phone must get with default options.
@Suite struct AlertTests {
    /// An activity whose next turn is a second away.
    private func busy() -> CoreDriver {
        var driver = CoreDriver()
        driver.register("t1")
        for (item, to) in driver.publishDurably(CoreDriver.event("first")).offers {
            driver.report(item, to[0], .accepted)
        }
        return driver
    }

    /// The first letter gives the kind: alert, quiet-priority alert, opted-out alert, important, priority 10, update.
    private func event(_ id: String) -> PublishInput {
        let kind = id.first!
        let plain = CoreDriver.event(id, alerts: "aqo".contains(kind))
        return PublishInput(
            origin: 0, producer: plain.producer, app: 0, key: plain.key, eventID: plain.eventID, event: .update,
            important: kind == "i", priority: kind == "p" ? 10 : kind == "q" ? 5 : nil, payload: plain.payload,
            layout: plain.layout, conflates: kind == "o")
    }

    private func refusal(_ effects: [OwnerEffect]) -> (detail: String, retry: Int64?)? {
        for case .reply(_, .refused(let fault, let retry)) in effects { return (fault.detail, retry) }
        return nil
    }

    @Test(
        arguments: [
            ("a", "a:10"), ("u1 a u2 u3", "a:10 u3:5"), ("a1 a2 u", "a2:10 u:5"), ("a1 u1 a2 u2", "a2:10 u2:5"),
            ("i a u", "i:10 u:10"), ("a i u", "i:10 u:10"), ("a i", "a:10 i:10"), ("q u", "q:5 u:5"), ("o", "o:5"),
            ("o u", "u:5"), ("u1 p u2 u3", "u3:10"),
        ], [false, true])
    func burstIsSentAs(burst: (published: String, sent: String), restarts: Bool) {
        var driver = busy()
        for id in burst.published.split(separator: " ") {
            #expect(refusal(driver.publishDurably(event(String(id)))) == nil)
        }
        if restarts { driver.restart() }
        let items = driver.deliver(driver.effects + driver.commit(), seconds: 4)
        #expect(items.map { "\($0.eventName):\($0.priority)" }.joined(separator: " ") == burst.sent)
        #expect(items.allSatisfy { !$0.layout.hasAlert || !$0.quiet })
        let later = driver.publishDurably(event("u9"))
        #expect(later.offers.map(\.item.priority) == [5])
    }

    @Test func aWaitingAlertDoesNotBlockScheduling() {
        var driver = busy()
        for id in ["a", "u"] { driver.publishDurably(event(id)) }
        let later = CoreDriver.event("later", notBefore: driver.now.wall.milliseconds + 5_000)
        #expect(refusal(driver.publishDurably(later)) == nil)
        #expect(driver.deliver(seconds: 7).map(\.eventName) == ["u", "later"])
    }

    @Test(arguments: ["a", "au", "auu", "aau", "auiu", "ai", "auauuuuiuu"])
    func fastAlertsKeepTimestampsNearTheClock(pattern: String) {
        var driver = busy()
        var timestamps: [Int64] = []
        for step in 0..<300 {
            let published = driver.publishDurably(event("\(Array(pattern)[step % pattern.count])\(step)"))
            for (item, to) in (published + driver.wait(milliseconds: 100)).offers {
                #expect(item.timestampSeconds <= driver.now.wallSeconds + 2)
                timestamps.append(item.timestampSeconds)
                driver.report(item, to[0], .accepted)
            }
        }
        #expect(timestamps.count >= 28 && timestamps == Set(timestamps).sorted())
    }

    @Test func aTokenThatRegistersAgainGetsOnlyTheEndAgain() {
        var driver = busy()
        #expect(driver.deliver(driver.register("t1"), seconds: 2).isEmpty)
        let end = driver.publishDurably(CoreDriver.event("end", CoreDriver.activity(), .end, alerts: true))
        #expect(driver.deliver(end, seconds: 60).map(\.quiet) == [false])
        let again = driver.deliver(driver.register("t1"), seconds: 3)
        #expect(again.map(\.event) == [.end] && again.map(\.quiet) == [true])
        driver.restart()
        #expect(driver.core.status.tokenCount == 1)
    }

    @Test func aStartTokenIsRefusedAsUpdateToken() {
        var driver = CoreDriver()
        driver.registerStart("d1", "s1")
        driver.register("t1", device: "d1")
        #expect(refusal(driver.register("s1", device: "d1"))?.detail.contains("push-to-start token") == true)
        #expect(driver.publishDurably(event("u")).offers.flatMap(\.1) == [CoreDriver.token("t1")])
    }

    @Test func aLimitNamesItsSettingAndHasNoRetryTime() throws {
        var settings = OwnerSettings(apps: ["shop"])
        settings.tokensPerActivityMax = 2
        var driver = CoreDriver(settings: settings)
        for token in ["t1", "t2", "t3"] { driver.register(token) }
        let refused = try #require(refusal(driver.effects))
        #expect(refused.detail == "activity order has reached its limit of 2 tokens; raise limits.tokens_per_activity")
        #expect(refused.retry == nil)
    }

    @Test func eachInstanceHasItsOwnCollapseID() {
        var driver = CoreDriver()
        driver.registerStart("d1", "s1")
        let events = [
            CoreDriver.start("a"), CoreDriver.event("end", .end), CoreDriver.start("b"),
            CoreDriver.start("c", key: CoreDriver.activity("other")),
        ]
        let items = events.flatMap { driver.deliver(driver.publishDurably($0), seconds: 2) }
        #expect(Set(items.filter { $0.event == .start }.map(\.collapseID)).count == 3)
    }

    @Test func anUnstoredEventHasNoExpiration() {
        var driver = busy()
        var update = event("u")
        update.isUnstored = true
        #expect(driver.deliver(driver.publishDurably(update), seconds: 2).map(\.expirationSeconds) == [0])
    }

    @Test(arguments: [
        (
            #"{"aps":{"event":"start","alert":{"title":"T","sound":"a"}}, "link":{"id":12345678901234567890}}"#,
            #"{"aps":{"alert":{"title":"T"},"sound":"a"},"link":{"id":12345678901234567890}}"#
        ),
        (
            #"{"aps":{"sound":"b","thread-id":"7","alert":{"body":"\"B\"","sound":"a"}}}"#,
            #"{"aps":{"alert":{"body":"\"B\""},"sound":"b","thread-id":"7"}}"#
        ),
        (
            #"{"aps":{"alert":{"title":{"loc-key":"T","loc-args":["1"]},"body":{"loc-key":"B"}}}}"#,
            #"{"aps":{"alert":{"title-loc-key":"T","title-loc-args":["1"],"loc-key":"B"}}}"#
        ),
    ])
    func aFallbackHasTheOrdinaryForm(start: String, ordinary: String) throws {
        let payload = try #require(FallbackPayload(start: Array(start.utf8), activity: "a"))
        #expect(
            String(decoding: payload.bytes, as: UTF8.self) == ordinary.dropLast() + #","carillon":{"activity":"a"}}"#)
    }
}
