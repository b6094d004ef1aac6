import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonOwner

/// The time in a start's label, which lets a phone stay silent.
@Suite struct LabelTimeTests {
    @Test func onlyAFirstStartHasTheTimeAtWhichItLeaves() {
        let fans = [Stadium.fan("ann", os: "17.2"), Stadium.fan("bob"), Stadium.fan("cy")]
        var stadium = Stadium(renewAfter: Stadium.renewalAge, fans: fans)
        stadium.deliver(Stadium.start())
        stadium.run(after: Stadium.hour)
        let joinedAt = stadium.driver.now.wall
        stadium.add([Stadium.fan("dee")])
        stadium.run(after: 0)
        stadium.run(after: Stadium.renewalAge)
        let timed = stadium.starts.filter { $0.has("sent_at_ms") }.sorted { $0.address < $1.address }
        #expect(timed.map(\.address) == ["ann", "bob", "cy", "dee"] && stadium.cards.contains("bob2"))
        let times = timed.map { push -> Int64 in
            let text = String(decoding: push.item.payload, as: UTF8.self)
            return Int64(text.split(separator: #""sent_at_ms":"#)[1].prefix(while: \.isNumber)) ?? 0
        }
        #expect(times.map { $0 >= joinedAt.milliseconds } == [false, false, false, true])
    }

    @Test func aStringAttributeHasTheTimeInAFieldThatEarlierKitsSkip() throws {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0, attribute: "url")
        var stadium = Stadium(driver: CoreDriver(settings: settings))
        stadium.add([Stadium.fan("bob")])
        stadium.deliver(Stadium.start())
        let text = String(decoding: try #require(stadium.starts.first).item.payload, as: UTF8.self)
        #expect(text.contains(/"url":"#carillon_sent_at_ms=[0-9]+&carillon=1:1:channel:order"/))
    }

    @Test func theTimeGivesWayToTheNewestState() {
        var hasTime: Set<Bool> = []
        for length in stride(from: 3_760, to: 3_920, by: 20) {
            var stadium = Stadium(renewAfter: 0, fans: [Stadium.fan("ann")])
            stadium.deliver(Stadium.start())
            var update = Stadium.event("1")
            let state = String(repeating: "a", count: length)
            update.payload = Array(#"{"aps":{"event":"update","content-state":{"s":"\#(state)"}}}"#.utf8)
            stadium.deliver(update)
            stadium.add([Stadium.fan("bob")])
            stadium.run()
            for push in stadium.starts where push.has(state) {
                #expect(push.has(#""channel":true"#) && push.has("input-push-channel"))
                hasTime.insert(push.has("sent_at_ms"))
            }
        }
        #expect(hasTime == [true, false])
    }
}
