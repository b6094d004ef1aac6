import CarillonActivityTypes
import Codes
import Testing
import Wire

@testable import CarillonNode

/// What `status` says of cards that no push reaches.
@Suite struct FrozenHealthTests {
    /// An activity whose name begins with `old` has ended.
    static func summaries(_ counts: [String: Int], isWhole: Bool = true) -> [FrozenSummary] {
        let found: [(activity: Key, cards: FrozenCards)] = counts.compactMap { name, count in
            let cards = FrozenCards(.channelLost, count: count, repair: name.hasPrefix("old") ? .tooLate : .reset)
            return Key(app: "shop", kind: .activity, name: name).map { ($0, cards) }
        }
        return FrozenSummary.all(of: found, isWhole: isWhole)
    }

    private func condition(_ counts: [String: Int], isWhole: Bool = true) throws -> HealthCondition {
        var facts = NodeFacts(name: "n1")
        facts.frozen = Self.summaries(counts, isWhole: isWhole)
        let found: (about: String, text: String) = try #require(NodeHealth.frozenCards.find(facts).first)
        return Remedies(facts).added(to: HealthCondition(.cardsFrozen, about: found.about, found.text))
    }

    @Test func theLargestRunningActivityIsNamedWithItsCommand() throws {
        let found: HealthCondition = try condition(["old": 900, "a": 2, "match 7": 30])
        #expect(found.text.hasPrefix("30 cards of match 7 no longer change") && !found.code.isUnhealthy)
        #expect(found.text.hasSuffix("n1 has 902 more in 2 other activities"))
        #expect(found.advice.contains("run carillon activity reset --remove --yes --app shop 'match 7', and"))
        #expect(try condition(["a": 1, "b": 1], isWhole: false).text.hasSuffix("at least 1 more in 1 other activity"))
        #expect(try condition(["a`b": 1]).advice.contains(#"--app shop "$(printf 'a\140b')""#))
    }

    @Test func anEndedActivityGetsNoCommand() throws {
        let found: HealthCondition = try condition(["old": 9])
        #expect(found.text.contains("missed the end") && !found.advice.contains("carillon"))
    }

    @Test func noAppIsToldToSubscribeToAnAutomaticChannel() {
        var facts = NodeFacts(name: "n1")
        facts.apps = [NodeFacts.AppFact(name: "shop")]
        facts.apps[0].renewed = (1, "auto/match/0123456789abcdef")
        let advice: String = Remedies(facts).added(to: HealthCondition(.channelsReplaced, about: "shop", "")).advice
        #expect(advice.contains("cards-frozen") && !advice.contains("subscribe"))
    }
}
