import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonChannels
@testable import CarillonCluster

/// The catalog by itself: a coordinator begins with the rows of the one before and ends with nothing.
@Suite struct CatalogTests {
    private let key = CoreDriver.channel()
    private let settings = OwnerSettings(apps: ["shop"])

    private func handle(_ catalog: ChannelCatalog, _ input: ChannelInput) -> [ChannelCatalog.Effect] {
        var out: [ChannelCatalog.Effect] = []
        catalog.handle(input, now: 1_000)
        out += catalog.takeEffects()
        return out
    }

    private func refusals(_ effects: [ChannelCatalog.Effect]) -> [(origin: UInt64, retry: Int64?)] {
        effects.compactMap {
            if case .response(let origin, .refused(_, let retry)) = $0 { (origin, retry) } else { nil }
        }
    }

    @Test func whoWaitsIsToldWhenLeadershipEnds() {
        let catalog = ChannelCatalog(settings: settings)
        _ = handle(catalog, .create(origin: 1, app: 0, key: key, policy: .none))
        _ = handle(catalog, .create(origin: 2, app: 0, key: key, policy: .none))
        var out: [ChannelCatalog.Effect] = []
        catalog.reset()
        out += catalog.takeEffects()
        #expect(refusals(out).map(\.origin) == [1, 2] && refusals(out).allSatisfy { $0.retry != nil })
        #expect(catalog.entries.isEmpty && catalog.nextDeadline == nil)
        // APNs' answer to the old leader's request finds nothing.
        #expect(handle(catalog, .answered(intent: 1, response: .created(channelID: [1]))).isEmpty)
        out = []
        catalog.reset()
        out += catalog.takeEffects()
        #expect(out.isEmpty)
    }

    @Test func nextLeaderTakesUpWhatWasIntended() {
        let catalog = ChannelCatalog(settings: settings)
        let first = handle(catalog, .create(origin: 1, app: 0, key: key, policy: .none))
        let rows = first.compactMap { effect -> [UInt8]? in
            if case .write(_, let value) = effect { value } else { nil }
        }
        var out: [ChannelCatalog.Effect] = []
        catalog.reset()
        out += catalog.takeEffects()
        for row in rows { catalog.restore(key, ChannelEntry(row: row, app: 0)!) }
        out = []
        #expect(catalog.finishRestore() == 1)
        out += catalog.takeEffects()
        #expect(out == [.notice(.channelMayBeLeft(app: 0))])
        out = []
        catalog.advance(now: 2_000)
        out += catalog.takeEffects()
        // Under a number that was not used before.
        #expect(out == [.manage(intent: 2, app: 0, .create(.none))])
    }

    /// A daily show: its backend asks for the ID of yesterday's channel, and phones subscribe before the first event.
    @Test func anEndedChannelWhoseIDWasJustHandedOutIsNotDeleted() throws {
        let day: Int64 = 86_400_000
        var settings = settings
        settings.endedChannelMilliseconds = [0: day]
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        entry.channelID = [65]
        /// Every input meets a new coordinator, which knows only the row.
        func state(after input: ChannelInput, at time: Int64) throws -> ChannelState {
            let catalog = ChannelCatalog(settings: settings)
            catalog.restore(key, entry)
            catalog.wallMilliseconds = WallTime(milliseconds: time)
            for case .write(_, let row?) in handle(catalog, input) {
                entry = try #require(ChannelEntry(row: row, app: 0))
            }
            return entry.state
        }
        #expect(try state(after: .create(origin: 1, app: 0, key: key, policy: .none), at: day) == .live)
        #expect(try state(after: .over(key), at: 2 * day - 1) == .live)
        #expect(try state(after: .over(key), at: 3 * day) == .deleting)
    }

    /// A channel whose every input meets a new coordinator, which knows only the row and its own setting.
    private struct Stored {
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        var writes = 0

        init() { entry.channelID = [65] }

        mutating func feed(_ input: ChannelInput, hour: Int64, keptHours: Int64?) {
            var settings = OwnerSettings(apps: ["shop"])
            settings.endedChannelMilliseconds[0] = keptHours.map { $0 * 3_600_000 }
            let catalog = ChannelCatalog(settings: settings)
            catalog.restore(CoreDriver.channel(), entry)
            catalog.wallMilliseconds = WallTime(milliseconds: hour * 3_600_000)
            catalog.handle(input, now: 1_000)
            for case .write(_, let row?) in catalog.takeEffects() {
                entry = ChannelEntry(row: row, app: 0)!
                writes += 1
            }
        }
    }

    @Test func aCoordinatorThatDeletesNoChannelsIgnoresAnOwnerThatDoes() {
        var stored = Stored()
        stored.entry.keptUntil = 1
        stored.feed(.over(key), hour: 100, keptHours: nil)
        #expect(stored.entry.state == .live && stored.writes == 0)
    }

    @Test(arguments: [false, true]) func aCreateFromBeforeTheSettingCounts(wasSetOnce: Bool) {
        let create = ChannelInput.create(origin: 1, app: 0, key: key, policy: .none)
        var stored = Stored()
        if wasSetOnce { stored.feed(create, hour: 1, keptHours: 8) }
        for hour: Int64 in 97...99 { stored.feed(create, hour: hour, keptHours: nil) }
        #expect(stored.writes == (wasSetOnce ? 2 : 0), "repeated calls cost no entries of the log")
        for hour: Int64 in [100, 106] { stored.feed(.over(key), hour: hour, keptHours: 8) }
        #expect(stored.entry.state == .live)
        stored.feed(.over(key), hour: 109, keptHours: 8)
        #expect(stored.entry.state == .deleting)
    }

    @Test func aChannelMadeUnderTheSettingIsNotKeptTwiceAsLong() {
        var settings = settings
        settings.endedChannelMilliseconds = [0: 5_000]
        let catalog = ChannelCatalog(settings: settings)
        _ = handle(catalog, .create(origin: 1, app: 0, key: key, policy: .none))
        _ = handle(catalog, .answered(intent: 1, response: .created(channelID: [65])))
        catalog.wallMilliseconds = 5_000
        _ = handle(catalog, .over(key))
        #expect(catalog.entries[key]?.state == .deleting)
    }

    @Test func nothingWaitsForRowsThatWereCutFromTheLog() {
        var controller = ChannelController(settings: settings)
        var effects: [NodeEffect] = []
        controller.lead([:], appIndex: ["shop": 0])
        controller.proposed(300)
        controller.stepDown(into: &effects)
        controller.lead([:], appIndex: ["shop": 0])
        controller.after(.reply(origin: 1, .channels([])), applied: 110, into: &effects)
        #expect(effects.count == 1)
    }

    /// The app `old` was renamed to `shop`, so APNs lists its channel 1 and its former channel 2 for `shop`.
    @Test func channelsOfAnAppWithoutASectionAreLeftAlone() throws {
        let name = Array(try #require(Key(app: "old", kind: .channel, name: "match")).nameBytes)
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        entry.channelID = [1]
        var former = FormerChannels()
        former.add([2], isServed: true)
        var settings = settings
        settings.exclusiveApps = [0]
        var controller = ChannelController(settings: settings)
        controller.lead([name: entry.row, FormerChannels.key(beside: name): former.row ?? []], appIndex: ["shop": 0])
        func feed(_ input: ChannelInput) -> [ChannelCatalog.Effect] {
            _ = controller.handle(input, now: Moment(wallMilliseconds: 1_000, bootMilliseconds: 1_000))
            return controller.takeWanted()
        }
        _ = feed(.compare(origin: 1, app: 0, isNext: false))
        let compared = feed(.answered(intent: 1, response: .listed([[1], [2], [3]])))
        guard case .response(_, .compared(let comparison))? = compared.first else { throw Fault(.internalTrouble) }
        #expect(comparison.differences.map(\.channelID) == [[3]])
        for id: UInt8 in [1, 2] { #expect(refusals(feed(.discard(origin: 2, app: 0, channelID: [id]))).count == 1) }
        // The answer to a create is lost, and the only channel that APNs lists is not the one that it made.
        _ = feed(.create(origin: 3, app: 0, key: key, policy: .none))
        #expect(feed(.answered(intent: 2, response: .lost(reason: "time-out"))) == [.manage(intent: 3, app: 0, .list)])
        #expect(feed(.answered(intent: 3, response: .listed([[1]]))) == [.manage(intent: 4, app: 0, .create(.none))])
        _ = feed(.answered(intent: 4, response: .created(channelID: [4])))
        #expect(refusals(feed(.restore(origin: 4, app: 0, key: key, channelID: [1]))).count == 1)
    }

    @Test func aLostChannelIsDeletedWithAFullListOfFormerOnes() {
        let catalog = ChannelCatalog(settings: settings)
        var entry = ChannelEntry(app: 0, policy: .none, state: .replacing)
        entry.channelID = [4]
        var former = FormerChannels()
        for id: UInt8 in 1...3 { former.add([id], isServed: false) }
        catalog.restore(key, entry)
        catalog.restore(key, former)
        catalog.lines[0]?.refused[key] = 60_000
        var out = handle(catalog, .delete(origin: 1, app: 0, key: key))
        for (intent, id): (UInt64, UInt8) in [(1, 4), (2, 1), (3, 2), (4, 3)] {
            #expect(out.contains(.manage(intent: intent, app: 0, .delete(channelID: [id]))))
            out = handle(catalog, .answered(intent: intent, response: .refused(reason: "FeatureNotEnabled")))
        }
        #expect(out.contains(.response(origin: 1, .channelDeleted(wasKnown: true))))
    }

    @Test func onlyTheChannelsAskedForAreDescribed() {
        let catalog = ChannelCatalog(settings: settings)
        for name in ["d", "b", "aa", "e", "c"] {
            catalog.restore(CoreDriver.channel(name), ChannelEntry(app: 0, policy: .none, state: .live))
        }
        catalog.forget(CoreDriver.channel("c"))
        func names(_ input: ChannelInput) -> [String]? {
            guard case .response(_, .channels(let found))? = handle(catalog, input).last else { return nil }
            return found.map(\.name)
        }
        for (after, page) in [("", ["aa", "b"]), ("b", ["d", "e"]), ("c", ["d", "e"]), ("d", ["e"]), ("e", [])] {
            #expect(names(.list(origin: 1, app: 0, after: Array(after.utf8), limit: 2)) == page)
        }
        #expect(names(.show(origin: 1, key: CoreDriver.channel("b"))) == ["b"])
        #expect(names(.show(origin: 1, key: CoreDriver.channel("c"))) == [])
    }

    @Test func inputThatMakesNoSenseIsRefused() {
        let catalog = ChannelCatalog(settings: settings)
        let activity = CoreDriver.activity()
        #expect(refusals(handle(catalog, .create(origin: 1, app: 0, key: activity, policy: .none))).count == 1)
        #expect(refusals(handle(catalog, .create(origin: 1, app: 9, key: key, policy: .none))).count == 1)
        #expect(handle(catalog, .lost(key)).isEmpty)
        #expect(
            handle(catalog, .delete(origin: 1, app: 0, key: key))
                == [.response(origin: 1, .channelDeleted(wasKnown: false))])
    }
}
