import CarillonCoreFixtures
import CarillonOwner
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonTransfer

/// What `why` and `status` leave out about topics and their channels.
@Suite struct StartInspectionTests {
    @Test(arguments: [
        ("mxied", "mixed", true), ("match/rde", "match/red", true), ("Team_Red", "team.red", true),
        ("team.arsnal", "team.arsenal", true), ("team.chelsee", "team.chelsea", true), ("finals", "final", true),
        ("line.u5", "line.u2", false), ("group.a", "group.b", false), ("team.red", "team.blue", false),
        ("match.12", "match.21", false), ("match.1", "match.12", false), ("red", "red", false), ("a", "ab", false),
    ])
    func onlyAMisspelledTopicIsRelated(followed: String, used: String, isRelated: Bool) {
        let (one, other) = (TopicSpelling(Array(followed.utf8)), TopicSpelling(Array(used.utf8)))
        #expect(one.isMisspelling(of: other) == isRelated && other.isMisspelling(of: one) == isRelated)
    }

    @Test func aLostAutomaticChannelIsAProblemOnlyUntilTheEnd() throws {
        var stadium = Stadium()
        stadium.add([Stadium.fan("ann")])
        stadium.publish(Stadium.start())
        stadium.run()
        let keys = stadium.effects.compactMap { if case .channelWanted(let key, _, _) = $0 { key } else { nil } }
        let own = try #require(Key(app: CoreDriver.activity().app, kind: .channel, name: "auto/race/7"))
        for key in [try #require(keys.first), own] {
            var entry = ChannelEntry(app: 0, policy: .mostRecent, state: .replacing)
            entry.channelID = Array("Q0g=".utf8)
            stadium.send(.channelChanged(key: key, entry))
        }
        #expect(stadium.driver.core.status.channelProblems(now: stadium.driver.now).first?.missing == 2)
        stadium.publish(Stadium.event("e", .end))
        let problems = stadium.driver.core.status.channelProblems(now: stadium.driver.now).first
        #expect(problems?.missing == 1 && problems?.firstMissing == own)
    }
}
