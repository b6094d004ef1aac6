import CarillonActivityTypes
import CarillonCards
import Testing

@testable import CarillonOperations

/// Every kind of token against every state of its activity. Its run is run 7. The newest instance is 3, and the end of
/// instance 2 is still being delivered.
@Suite struct TokenRulesTests {
    struct Facts: TokenFacts {
        var hasActivity = true
        var hasEvent = true
        var newestInstance: UInt32 = 3
        var runs = KnownRuns(latest: .named(7))
        var isOpen = true
        var endingInstance: UInt32? = 2
        var held: HeldCard?
        var isOutsideClaim = false
        var namesDevice = true
        var isGivenUp = false
        var earlierStart: EarlierStart?
        var isOutsideAudience = false
        var awaitsToken = false
        var hasCurrentCard = false
        var isRestarted = false
        var role = TokenRole.ordinary
        var latestCards: [UInt32: CardID] = [:]

        var isOver: Bool { !isOpen }
        var awaitsNextRun: Bool { !isOpen }
        func takesTokens(of instance: UInt32) -> Bool { (2...(isOpen ? 3 : 4)).contains(instance) }
        func isGivenUp(in instance: UInt32) -> Bool { isGivenUp }
        func role(in instance: UInt32) -> TokenRole { role }
        func latestCard(in instance: UInt32) -> CardID? { latestCards[instance] }
    }

    /// The run is open, has ended, is suspended or is finished. Or it is unknown, while another is open or suspended,
    /// an unnamed one is open, or none is.
    private static let states: [(runs: KnownRuns, isOpen: Bool)] = [
        (KnownRuns(latest: .named(7)), true),
        (KnownRuns(latest: .named(7)), false),
        (KnownRuns(latest: .suspended(7)), false),
        (KnownRuns(latest: .named(8), finished: [6, 7]), true),
        (KnownRuns(latest: .named(6), finished: [5]), true),
        (KnownRuns(latest: .suspended(6)), false),
        (KnownRuns(), true),
        (KnownRuns(), false),
    ]

    private func expect(_ row: String, _ card: CardID, _ facts: Facts = Facts(), line: Int = #line) {
        let found = Self.states.map { runs, isOpen in
            var facts = facts
            facts.runs = runs
            facts.isOpen = isOpen
            return switch TokenRules(facts: facts).place(card.completed(by: facts.held)).placement {
            case .join(let instance)?: String(instance)
            case .end?: "end"
            case .wait(.runNotOpen)?: "wait"
            case .wait(.openRunUnnamed)?: "unnamed"
            case nil: "refuse"
            }
        }
        #expect(found == row.split(separator: " ").map(String.init), "line \(line)")
    }

    private func held(in instance: UInt32, run: UInt64?) -> Facts {
        Facts(held: HeldCard(instance: instance, run: run, awaitsRun: instance == 0))
    }

    @Test func aTokenThatNamesItsRun() {
        let card = CardID(run: 7)
        expect("3   3   wait end wait wait unnamed wait", card)
        expect("3   3   wait end wait wait unnamed wait", CardID(run: 7, instance: 1))
        expect("3   3   3    end wait wait unnamed wait", card, Facts(awaitsToken: true))
        expect("3   3   3    end wait wait unnamed wait", CardID(run: 7, instance: 3, generation: 1))
        expect("end end end  end wait wait unnamed wait", CardID(run: 7, instance: 2, generation: 1))
        expect("end end end  end end  end  end     end", card, held(in: 1, run: 7))
        expect("2   2   2    2   2    2    2       2", card, held(in: 2, run: 7))
        expect("3   3   3    end 3    3    3       3", card, held(in: 3, run: 7))
        expect("3   3   3    end wait wait unnamed wait", card, held(in: 3, run: nil))
        expect("3   3   wait end wait wait unnamed wait", card, held(in: 4, run: nil))
        expect("3   3   wait end wait wait unnamed wait", CardID(), held(in: 0, run: 7))
    }

    @Test func aTokenWithoutARun() {
        expect("3 4 4 3 3 4 3 4", CardID())
        expect("3 3 3 3 3 3 3 3", CardID(generation: 1))
        expect("3 3 3 3 3 3 3 3", CardID(), Facts(awaitsToken: true))
        expect("2 2 2 2 2 2 2 2", CardID(), held(in: 2, run: nil))
        expect("refuse 4 4 refuse refuse 4 refuse 4", CardID(instance: 4))
        expect("refuse refuse refuse refuse refuse refuse refuse refuse", CardID(instance: 1))
    }

    @Test func aTokenOfAnEarlierStart() {
        let first = EarlierStart(instance: 1)
        expect("3   end end 3   3   end 3   end", CardID(), Facts(earlierStart: first))
        expect("end end end end end end end end", CardID(), Facts(earlierStart: first, isOutsideAudience: true))
        expect("3   3   3   3   3   3   3   3", CardID(), Facts(earlierStart: first, awaitsToken: true))
        expect("3   3   3   3   3   3   3   3", CardID(instance: 3), Facts(earlierStart: first))
        expect("3   2   2   3   3   2   3   2", CardID(), Facts(earlierStart: EarlierStart(instance: 2)))
    }

    @Test func aTokenOutsideThePhonesClaim() {
        let started = Facts(isOutsideClaim: true, hasCurrentCard: true)
        expect("end end end end end end end end", CardID(), Facts(isOutsideClaim: true))
        expect("3   3   3   3   3   3   3   3", CardID(), started)
        expect("3   3   3   end end end end end", CardID(run: 7), started)
        expect("end end end end end end end end", CardID(instance: 2), started)
    }

    private func effect(of card: CardID, in instance: UInt32 = 3, _ facts: Facts = Facts()) -> String {
        let found = TokenRules(facts: facts).displace(by: card, at: .join(instance))
        let steps = [found.ends == .nothing ? nil : "ends \(found.ends)", found.dropsPrevious ? "drops" : nil]
        return (["\(found.role)"] + steps.compactMap(\.self)).joined(separator: ", ")
    }

    @Test func aTokenReplacesAnotherOnlyIfItCannotBeOlder() {
        #expect(effect(of: CardID()) == "ordinary, drops")
        #expect(effect(of: CardID(), Facts(namesDevice: false)) == "ordinary")
        #expect(effect(of: CardID(), Facts(latestCards: [3: CardID()])) == "ordinary")
        #expect(effect(of: CardID(), Facts(latestCards: [2: CardID(), 3: CardID()])) == "ordinary, drops")
        #expect(effect(of: CardID(run: 7)) == "ordinary")
        #expect(effect(of: CardID(run: 7, instance: 3, generation: 1)) == "ordinary, drops")
        #expect(effect(of: CardID(run: 7), in: 1, Facts(newestInstance: 1)) == "ordinary, drops")
        #expect(effect(of: CardID(run: 7), in: 1, Facts(newestInstance: 1, isRestarted: true)) == "ordinary")
    }

    @Test func aTokenThatWasGivenUpReplacesNothingUnlessItsGenerationProvesIt() {
        #expect(effect(of: CardID(), Facts(role: .successor)) == "successor, ends recorded, drops")
        #expect(effect(of: CardID(generation: 2), Facts(isGivenUp: true)) == "givenUp")
        #expect(effect(of: CardID(), Facts(isGivenUp: true, role: .successor)) == "givenUp")
        #expect(
            effect(of: CardID(generation: 2), Facts(isGivenUp: true, role: .successor))
                == "successor, ends recorded, drops")
        #expect(effect(of: CardID(generation: 1), Facts(isGivenUp: true, role: .outdated)) == "outdated")
    }

    @Test func whereNoRecordIsKeptTheStoredGenerationDecides() {
        func effect(_ generation: UInt16?, beside latest: CardID) -> String {
            self.effect(of: CardID(run: 7, instance: 2, generation: generation), in: 2, Facts(latestCards: [2: latest]))
        }
        let second = CardID(run: 7, instance: 2, generation: 2)
        #expect(effect(3, beside: second) == "ordinary, ends latest, drops")
        #expect(effect(2, beside: second) == "ordinary, drops")
        #expect(effect(1, beside: second) == "outdated")
        #expect(effect(1, beside: CardID()) == "ordinary, ends latest, drops")
        #expect(effect(0, beside: CardID()) == "ordinary, drops")
        #expect(effect(3, beside: CardID(run: 6, instance: 2, generation: 2)) == "ordinary, drops")
    }
}
