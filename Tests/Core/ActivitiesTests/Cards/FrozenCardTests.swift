import CarillonCoreFixtures
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonTransfer

/// Cards on a lost channel and cards without update tokens are counted, and the advice repairs them.
@Suite struct FrozenCardTests {
    private static let reset: String = "`carillon activity reset --remove --yes --app shop order`"
    private static let tokenWait: Int64 = 16 * 60_000

    private var stadium = Stadium(renewAfter: 0, fans: [])
    private var step: Int = 0

    /// What the health check sees, such as `3 channel-lost reset-remove`.
    private var frozen: [String] {
        stadium.driver.core.status.frozenCards.map {
            "\($0.cards.count) \($0.cards.cause.rawValue) \($0.cards.repair.rawValue)"
        }
    }

    private mutating func addFans(_ numbers: Range<Int>, os: String = "18.2", token: Bool = true) {
        stadium.add(numbers.map { Stadium.fan("u\($0)", os: os, token: token) })
        stadium.run()
    }

    /// Returns the text of the ack's warning, or nothing.
    @discardableResult private mutating func put(_ audience: String = #""topics":["red"]"#) throws -> String {
        step += 1
        let result: String? = try stadium.put(
            #"{"state":{"n":\#(step)},"run":"a",\#(audience),"attributes_type":"Score"}"#)
        #expect(result == "opened" || result == "updated")
        for case .put(let response) in stadium.effects.replies.reversed() {
            return response.warnings.filter { $0.code == .cardsNotReached }.map(\.detail).joined()
        }
        return ""
    }

    private mutating func replaceChannel(_ change: (inout ChannelEntry) -> Void = { _ in }) throws {
        let names: [Key] = stadium.effects.compactMap {
            if case .channelWanted(let key, _, _) = $0 { key } else { nil }
        }
        var entry = ChannelEntry(app: 0, policy: .mostRecent, state: .live)
        (entry.channelID, entry.replacements, entry.revision) = (Array("TkVX".utf8), 1, 1)
        change(&entry)
        let name: Key = try #require(names.last)
        stadium.driver.remember(entry, as: name)
        stadium.send(.channelChanged(key: name, entry))
        stadium.run()
    }

    private mutating func resetActivity() {
        let input = AdminEndInput(origin: 1, key: CoreDriver.activity(), admin: [], removesCards: true)
        #expect(stadium.send(.reset(input, skipsEnded: false)).refusals.isEmpty)
        stadium.run()
        stadium.arrived = []
    }

    private func cause(of user: String) throws -> FrozenCards.Cause? {
        let found: PhoneFindings = stadium.driver.core.lookup.phones(user, now: stadium.driver.now)
        return try #require(found.rows.compactMap(\.card).first).explanation.frozenBy
    }

    @Test(arguments: [false, true])
    mutating func onlyEarlierFollowersAreOnTheLostChannel(identifiesCards: Bool) throws {
        if !identifiesCards { stadium = Stadium() }
        addFans(0..<300)
        try put()
        #expect(try put().isEmpty && frozen.isEmpty)
        try replaceChannel()
        addFans(300..<305)
        for _ in 0..<2 {
            #expect(frozen == ["300 channel-lost reset-remove"])
            let warning: String = try put()
            #expect(warning.hasPrefix("300 cards of this activity no longer change") && warning.contains(Self.reset))
            #expect(try cause(of: "u299") == .channelLost && cause(of: "u300") == nil)
            stadium.crash()
            stadium.run(after: 2 * Stadium.hour)
        }
        resetActivity()
        #expect(try put().isEmpty && frozen.isEmpty)
        #expect(stadium.starts.count { $0.has("input-push-channel") } == 305)
    }

    @Test mutating func theCountSurvivesAnExportAndImport() throws {
        // A fan's token is its name, and an export needs hexadecimal ones.
        stadium.add(["aa", "bb", "cc"].map { Stadium.fan($0) })
        try put()
        try replaceChannel()
        stadium.add([Stadium.fan("dd")])
        stadium.run()
        let (lines, now) = (try stadium.export(), stadium.driver.now)
        stadium = Stadium(renewAfter: 0, fans: [])
        stadium.driver.now = now.advanced(byMilliseconds: 20_000)
        try stadium.restore(lines, resumes: true)
        stadium.run()
        #expect(frozen == ["3 channel-lost reset-remove"])
    }

    @Test mutating func aRestartRepairsOneCardAndAChannelThatIsBackAll() throws {
        addFans(0..<3)
        try put()
        try replaceChannel { ($0.state, $0.replacements) = (.replacing, 0) }
        #expect(frozen == ["3 channel-lost reset-remove"])
        try replaceChannel()
        stadium.send(.cards(CardInput(origin: 1, .restart, key: CoreDriver.activity(), name: Stadium.fan("u1").name)))
        stadium.run()
        #expect(stadium.starts.filter { $0.has("TkVX") }.map(\.address) == ["u1"])
        #expect(try frozen == ["2 channel-lost reset-remove"] && cause(of: "u1") == nil)
        try replaceChannel { $0.alsoServed = [.init(id: Array("Q0g=".utf8))] }
        #expect(try put().isEmpty && frozen.isEmpty)
    }

    @Test mutating func anAckWarnsOnceAMinute() throws {
        addFans(0..<1)
        try put()
        try replaceChannel()
        #expect(try put().hasPrefix("1 card of this activity no longer changes, because its broadcast channel"))
        #expect(try put().isEmpty)
        stadium.wait(60_000)
        #expect(try !put().isEmpty)
    }

    @Test mutating func aBackendOfEventsStartsAgainAndNothingHelpsAfterTheEnd() throws {
        addFans(0..<2)
        stadium.deliver(Stadium.start())
        try replaceChannel()
        #expect(frozen == ["2 channel-lost replace"])
        var again: PublishInput = Stadium.start("again")
        again.replaces = true
        stadium.deliver(again)
        #expect(frozen.isEmpty && stadium.starts.count == 4)
        stadium.deliver(Stadium.event("e", .end))
        // The end itself may be the broadcast that shows the loss.
        try replaceChannel()
        stadium.crash()
        #expect(frozen == ["2 channel-lost too-late"])
    }

    @Test mutating func cardsWithoutTokensGetAChannelOnceTheirSystemIsKnown() throws {
        addFans(0..<3, os: "")
        try put()
        stadium.run(after: 60_000)
        #expect(try put().isEmpty && frozen.isEmpty)
        stadium.run(after: Self.tokenWait)
        for _ in 0..<2 {
            #expect(try frozen == ["3 no-update-token reset-remove"] && cause(of: "u0") == .noUpdateToken)
            let warning: String = try put()
            #expect(warning.contains("`os_version`") && warning.contains(Self.reset))
            stadium.crash()
        }
        addFans(0..<3, token: false)
        resetActivity()
        try put()
        #expect(stadium.starts.count { $0.has("input-push-channel") } == 3)
        stadium.run(after: Self.tokenWait)
        #expect(frozen.isEmpty)
    }

    @Test mutating func onlyTheAppCanRepairCardsOfNamedUsers() throws {
        let users: String = #""users":["u0","u1"]"#
        addFans(0..<2)
        try put(users)
        stadium.run(after: Self.tokenWait)
        let warning: String = try put(users)
        #expect(warning.contains("A new card would need one too") && !warning.contains("carillon"))
        stadium.deliver(Stadium.event("e", .end))
        #expect(frozen == ["2 no-update-token too-late"])
        stadium.report("u0", 1)
        stadium.run()
        #expect(stadium.receivers(of: "state-e") == ["u01"] && frozen.isEmpty)
    }

    @Test mutating func cardsWhoseTokensNameNoDeviceAreNotFrozen() throws {
        addFans(0..<1, os: "17.2")
        try put()
        stadium.send(
            .register(RegisterInput(origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("t"))))
        stadium.run(after: Self.tokenWait)
        #expect(try put().isEmpty && frozen.isEmpty)
    }

    @Test mutating func aSlowPhoneOfAnAppThatRegistersTokensAlarmsNobody() throws {
        addFans(0..<1, os: "17.2")
        try put()
        stadium.report("u0", 1)
        resetActivity()
        try put()
        stadium.run(after: Self.tokenWait)
        #expect(stadium.driver.core.counters.startsOverdue == 1)
        #expect(try put().isEmpty && frozen.isEmpty)
    }
}
