import CarillonCoreFixtures
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination

/// One channel per name: intents, lost answers, restarts, deletes.
@Suite struct ChannelTests {
    private let id = Array("CH1".utf8)
    private let lost = ChannelAnswer.lost(reason: "time-out")

    private func create(_ driver: inout NodeDriver, _ name: String = "match", _ policy: StoragePolicy = .none)
        -> [NodeEffect]
    {
        let first = driver.manage(.create(origin: 1, app: 0, key: CoreDriver.channel(name), policy: policy))
        return first + driver.commit()
    }

    private func respond(_ driver: inout NodeDriver, _ intent: UInt64, _ response: ChannelAnswer) -> [NodeEffect] {
        driver.manage(.answered(intent: intent, response: response)) + driver.commit()
    }

    private func summary(_ effects: [NodeEffect]) -> [String] {
        effects.replies.compactMap {
            if case .channel(let channel, let isNew) = $0 {
                "\(channel.name) \(String(decoding: channel.channelID ?? [], as: UTF8.self)) \(isNew)"
            } else {
                nil
            }
        }
    }

    @Test func intentIsDurableBeforeThePOSTAndTheResponseBeforeTheCallerHears() {
        var driver = NodeDriver()
        driver.commit()
        #expect(
            driver.manage(.create(origin: 1, app: 0, key: CoreDriver.channel(), policy: .none)).operations.isEmpty)
        let asked = driver.commit().operations
        #expect(asked.map(\.operation) == [.create(.none)])
        #expect(driver.manage(.answered(intent: asked[0].intent, response: .created(channelID: id))).replies.isEmpty)
        #expect(summary(driver.commit()) == ["match CH1 true"])
    }

    @Test func creatingIsIdempotentForTheCaller() {
        var driver = NodeDriver()
        let asked = create(&driver).operations
        #expect(create(&driver).isEmpty)
        #expect(
            summary(respond(&driver, asked[0].intent, .created(channelID: id))) == ["match CH1 true", "match CH1 true"])
        #expect(summary(create(&driver)) == ["match CH1 false"])
        #expect(create(&driver, "match", .mostRecent).refusals == ["bad-field"])
    }

    private func create(_ driver: inout NodeDriver, _ name: String, by producer: ChannelProducer) -> [NodeEffect] {
        let key = CoreDriver.channel(name)
        let first = driver.manage(.create(origin: 1, app: 0, key: key, policy: .none, by: producer))
        return first + driver.commit()
    }

    private func producer(_ name: String, _ most: Int = 100) -> ChannelProducer {
        ChannelProducer(name: Array(name.utf8), channelsMax: most)
    }

    @Test func channelsAreMadeSideBySideAndNobodyTakesAllPlaces() {
        var driver = NodeDriver()
        let greedy = (1...20).flatMap { create(&driver, "greedy/\($0)", by: producer("greedy")).operations }
        #expect(greedy.count == 4)
        let modest = (1...2).flatMap { create(&driver, "modest/\($0)", by: producer("modest")).operations }
        #expect(modest.count == 2)
        // A free place goes to whoever has fewer than half of them.
        #expect(create(&driver, "greedy/21", by: producer("greedy")).operations.isEmpty)
        #expect(respond(&driver, greedy[0].intent, .created(channelID: id)).operations.count == 1)
    }

    @Test func whereResponsesAreLostOneIsMadeAtATime() {
        var driver = NodeDriver()
        let asked = (1...4).flatMap { create(&driver, "\($0)").operations }
        #expect(asked.count == 4)
        #expect(asked.flatMap { respond(&driver, $0.intent, lost).operations }.isEmpty)
        #expect(driver.wait(milliseconds: 2_000).operations.count == 1)
    }

    @Test func aProducerHasSoManyChannelsAndNoMore() {
        var driver = NodeDriver()
        for name in ["1", "2"] {
            let asked = create(&driver, name, by: producer("greedy", 2)).operations
            _ = respond(&driver, asked[0].intent, .created(channelID: Array("CH\(name)".utf8)))
        }
        #expect(create(&driver, "3", by: producer("greedy", 2)).refusals == ["producer-limit"])
        #expect(summary(create(&driver, "1", by: producer("greedy", 2))) == ["1 CH1 false"])
        #expect(create(&driver, "3", by: producer("modest", 2)).operations.count == 1)
        driver.restart()
        #expect(create(&driver, "4", by: producer("greedy", 2)).refusals == ["producer-limit"])
        let asked = driver.manage(.delete(origin: 2, app: 0, key: CoreDriver.channel("1"))) + driver.commit()
        for operation in asked.operations { _ = respond(&driver, operation.intent, .deleted) }
        #expect(create(&driver, "4", by: producer("greedy", 2)).refusals.isEmpty)
    }

    @Test func lostResponseProvesNothing() {
        var driver = NodeDriver()
        let asked = create(&driver).operations
        let out = respond(&driver, asked[0].intent, lost)
        #expect(out.operations.map(\.operation) == [.create(.none)])
        #expect(out.notices == [.channelMayBeLeft(app: 0)])
        #expect(summary(respond(&driver, out.operations[0].intent, .created(channelID: id))) == ["match CH1 true"])
    }

    @Test func theCallerHearsWhyTheOutcomeIsUnknown() throws {
        var driver = NodeDriver()
        let failed = ChannelAnswer(Fault(.apnsAnswerLost, "HTTP 500"), to: .create(.none))
        let again = respond(&driver, create(&driver).operations[0].intent, failed).operations
        let out = respond(&driver, try #require(again.first).intent, failed)
        guard case .refused(let fault, _)? = out.replies.first else { throw Fault(.internalTrouble) }
        #expect(fault.detail == "the outcome at APNs is unknown: HTTP 500")
    }

    @Test func responsesLostInARowAreToldAndCostAChannelLessAndLessOften() {
        var driver = NodeDriver()
        var asked = create(&driver).operations
        asked = respond(&driver, asked[0].intent, lost).operations
        var pauses: [Int64] = []
        for _ in 0..<10 {
            #expect(respond(&driver, asked[0].intent, lost).operations.isEmpty)
            let due = driver.core.run!.channels.nextDeadline ?? .distantFuture
            pauses.append(due - driver.now.boot)
            asked = driver.wait(milliseconds: pauses.last ?? 0).operations
        }
        #expect(pauses == [2_000, 4_000, 5_000, 5_000, 5_000, 10_000, 20_000, 40_000, 60_000, 60_000])
    }

    @Test func harmlessFailuresDoNotLengthenThePauseAfterALostCreate() throws {
        var driver = NodeDriver()
        var asked = create(&driver).operations
        for failure in Array(repeating: ChannelAnswer.unavailable(reason: "busy"), count: 8) + [lost] {
            _ = respond(&driver, try #require(asked.first).intent, failure)
            asked = driver.wait(milliseconds: 5_000).operations
        }
        #expect(asked.map(\.operation) == [.create(.none)])
    }

    @Test func whereAllChannelsAreOursALostOneIsAdopted() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.exclusiveApps = [0]
        var driver = NodeDriver(settings: settings)
        driver.makeChannel(CoreDriver.channel("known"), id: "KNOWN", policy: .none)
        let asked = create(&driver).operations
        let listing = respond(&driver, asked[0].intent, lost).operations
        #expect(listing.map(\.operation) == [.list])
        let ids = ["KNOWN", "ORPHAN"].map { Array($0.utf8) }
        let first = respond(&driver, listing[0].intent, .listed(ids)).operations
        #expect(first.map(\.operation) == [.read(channelID: Array("ORPHAN".utf8))])
        let out = respond(&driver, first[0].intent, .policy(.none))
        #expect(summary(out) == ["match ORPHAN true"])
        #expect(out.notices == [.channelAdopted(app: 0)])
        // Nothing to adopt: another is made.
        let next = respond(&driver, create(&driver, "b").operations[0].intent, lost).operations
        #expect(respond(&driver, next[0].intent, .listed([])).operations.map(\.operation) == [.create(.none)])
    }

    /// After a restore, phones follow the channels that were made since the backup.
    @Test(arguments: [ChannelAnswer.listed([Array("A".utf8), Array("B".utf8)]), .refused(reason: "TopicMismatch")])
    func nothingIsAdoptedWhereTheLostChannelCannotBeTold(list: ChannelAnswer) {
        var settings = OwnerSettings(apps: ["shop"])
        settings.exclusiveApps = [0]
        var driver = NodeDriver(settings: settings)
        let listing = respond(&driver, create(&driver).operations[0].intent, lost).operations
        let out = respond(&driver, listing[0].intent, list)
        #expect(out.operations.map(\.operation) == [.create(.none)])
        #expect(out.notices.contains(.channelMayBeLeft(app: 0)))
    }

    @Test func restartWithAPendingIntentMakesAnother() {
        var driver = NodeDriver()
        _ = create(&driver)
        driver.restart()
        #expect(driver.effects.notices.contains(.channelMayBeLeft(app: 0)))
        let asked = driver.effects.operations + driver.commit().operations
        #expect(asked.map(\.operation) == [.create(.none)])
        _ = respond(&driver, asked[0].intent, .created(channelID: id))
        #expect(driver.publishDurably(CoreDriver.event("a", CoreDriver.channel())).offers.count == 1)
        driver.restart()
        #expect(driver.effects.operations.isEmpty && driver.core.hasChannel(CoreDriver.channel()))
    }

    @Test func unavailableIsToldAndTriedAgain() {
        var driver = NodeDriver()
        let asked = create(&driver).operations
        let out = respond(&driver, asked[0].intent, .unavailable(reason: "TooManyRequests"))
        #expect(out.refusals == ["channel-failed"])
        #expect(out.operations.isEmpty)
        #expect(driver.core.run!.channels.nextDeadline != nil)
        let again = driver.wait(milliseconds: 1_000).operations
        #expect(again.map(\.operation) == [.create(.none)])
        _ = respond(&driver, again[0].intent, .created(channelID: id))
        #expect(summary(create(&driver)) == ["match CH1 false"])
    }

    @Test func refusalForgetsTheIntent() {
        var driver = NodeDriver()
        let asked = create(&driver).operations
        #expect(respond(&driver, asked[0].intent, .refused(reason: "FeatureNotEnabled")).refusals == ["channel-failed"])
        #expect(driver.core.state.channels.isEmpty)
        #expect(create(&driver).operations.count == 1)
    }

    @Test(arguments: [.deleted, .missing] as [ChannelAnswer])
    func deletedAndNotFoundAreTheSame(deleted: ChannelAnswer) {
        var driver = NodeDriver()
        driver.makeChannel()
        driver.manage(.delete(origin: 2, app: 0, key: CoreDriver.channel()))
        let asked = driver.commit().operations
        let early = driver.publish(CoreDriver.event("a", CoreDriver.channel())) + driver.wait(milliseconds: 3_000)
        #expect(early.refusals == ["unknown-channel"])
        #expect(asked.map(\.operation) == [.delete(channelID: id)])
        #expect(create(&driver, "match", .mostRecent).refusals == ["channel-failed"])
        #expect(respond(&driver, asked[0].intent, deleted).replies == [.channelDeleted(wasKnown: true)])
        driver.manage(.delete(origin: 2, app: 0, key: CoreDriver.channel()))
        #expect(driver.effects.replies == [.channelDeleted(wasKnown: false)])
        #expect(driver.core.state.channels.isEmpty)
    }

    @Test func deleteGoesOnAfterARestart() {
        var driver = NodeDriver()
        driver.makeChannel()
        driver.manage(.delete(origin: 2, app: 0, key: CoreDriver.channel()))
        driver.commit()
        driver.restart()
        let asked = driver.effects.operations + driver.commit().operations
        #expect(asked.map(\.operation) == [.delete(channelID: id)])
        let later = respond(&driver, asked[0].intent, lost).operations + driver.wait(milliseconds: 1_000).operations
        #expect(later.map(\.operation) == [.delete(channelID: id)])
    }

    @Test func fullAppIsRefused() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.channelsPerAppMax = 1
        var driver = NodeDriver(settings: settings)
        driver.makeChannel(CoreDriver.channel("1"))
        #expect(create(&driver, "2").refusals == ["channel-failed"])
    }

    @Test func listIsSorted() {
        var driver = NodeDriver()
        for name in ["b", "c", "a"] { driver.makeChannel(CoreDriver.channel(name), id: "CH" + name) }
        guard case .channels(let all)? = driver.manage(.list(origin: 1, app: 0)).replies.first else {
            return #expect(Bool(false))
        }
        #expect(all.map(\.name) == ["a", "b", "c"])
        #expect(all.allSatisfy { $0.state == .live })
    }

    @Test(arguments: [.created(channelID: []), ChannelAnswer(Fault(.apnsAnswerUnreadable), to: .create(.none))])
    func aCreateWithoutAUsableIDIsGivenUpWithAWarning(unusable: ChannelAnswer) {
        var driver = NodeDriver()
        let asked = create(&driver).operations
        let out = respond(&driver, asked[0].intent, unusable)
        #expect(out.notices.contains(.channelMayBeLeft(app: 0)) && out.refusals == ["channel-failed"])
        #expect(out.operations.isEmpty && driver.core.state.channels.isEmpty)
    }

    @Test func strangeResponsesAreIgnored() {
        var driver = NodeDriver()
        let asked = create(&driver).operations
        #expect(respond(&driver, 999, .created(channelID: id)).isEmpty)
        #expect(respond(&driver, asked[0].intent, .created(channelID: [])).refusals == ["channel-failed"])
        #expect(respond(&driver, asked[0].intent, .created(channelID: id)).isEmpty)
    }
}
