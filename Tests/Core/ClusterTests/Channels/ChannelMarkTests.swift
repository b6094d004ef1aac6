import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonChannels

/// The catalog stores which channels are permanent or adopted, and reports each deletion.
@Suite struct ChannelMarkTests {
    private static let hour: Int64 = 3_600_000

    private let key: Key = CoreDriver.channel()
    private let catalog: ChannelCatalog

    init() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.endedChannelMilliseconds = [0: Self.hour]
        settings.lifecycles[0] = LifecycleOptions(endAfterIdleSeconds: 28_800)
        catalog = ChannelCatalog(settings: settings)
    }

    /// Also passes APNs' `response` to the request that the input causes.
    @discardableResult
    private func send(_ input: ChannelInput, _ response: ChannelAnswer? = nil) -> [ChannelCatalog.Effect] {
        catalog.handle(input, now: 1_000)
        if let response { catalog.handle(.answered(intent: catalog.lastIntent, response: response), now: 1_000) }
        return catalog.takeEffects()
    }

    private var create: ChannelInput { .create(origin: 1, app: 0, key: key, policy: .none) }

    private func permanent(_ policy: StoragePolicy? = nil) -> ChannelInput {
        .createPermanent(origin: 1, app: 0, key: key, policy: policy, by: ChannelProducer())
    }

    private func adopt(_ marks: ChannelMarks) -> ChannelInput {
        .adopt(origin: 1, app: 0, key: key, channelID: [65], policy: nil, marks: marks)
    }

    private func stored(_ effects: [ChannelCatalog.Effect]) -> ChannelMarks? {
        for effect in effects.reversed() {
            if case .write(_, let row?) = effect { return ChannelEntry(row: row, app: 0)?.marks }
            if case .writeBoth(_, let row?, _) = effect { return ChannelEntry(row: row, app: 0)?.marks }
        }
        return nil
    }

    private func summary(_ effects: [ChannelCatalog.Effect]) -> ChannelSummary? {
        for case .response(_, .channel(let summary, _)) in effects { return summary }
        return nil
    }

    @Test func aNewPermanentChannelStaysSoAfterAPlainCreate() {
        #expect(stored(send(permanent(StoragePolicy.none), .created(channelID: [65]))) == .permanent)
        catalog.wallMilliseconds = WallTime(milliseconds: Self.hour)
        let again = send(create)
        #expect(stored(again) == .permanent && summary(again)?.marks == .permanent)
    }

    @Test func anExistingChannelKeepsItsIDAndPolicyAndIsNoLongerDeleted() {
        send(create, .created(channelID: [65]))
        #expect(stored(send(permanent(.mostRecent))) == nil, "a refused request changes nothing")
        let effects = send(permanent())
        #expect(stored(effects) == .permanent && summary(effects)?.channelID == [65])
        #expect(stored(send(permanent())) == nil)
        catalog.wallMilliseconds = WallTime(milliseconds: 100 * Self.hour)
        #expect(send(.over(key)).isEmpty && send(.unwanted(key)).isEmpty)
        send(.delete(origin: 1, app: 0, key: key), .deleted)
        #expect(stored(send(create, .created(channelID: [66]))) == [])
    }

    @Test(arguments: [false, true]) func anAutomaticDeletionIsCalledOffUntilAPNsIsAsked(isQueued: Bool) {
        send(create, .created(channelID: [65]))
        // A failure makes the next operations wait.
        let other = ChannelInput.create(origin: 2, app: 0, key: CoreDriver.channel("other"), policy: .none)
        if isQueued { send(other, .unavailable(reason: "ServiceUnavailable")) }
        catalog.wallMilliseconds = WallTime(milliseconds: 100 * Self.hour)
        send(.over(key))
        #expect(catalog.entries[key]?.state == .deleting)
        #expect(summary(send(permanent()))?.channelID == (isQueued ? [65] : nil))
        #expect(catalog.entries[key]?.isPermanent == isQueued)
    }

    @Test func anAdoptedChannelIsDeletedWhenItsOwnerFirstAsks() {
        send(adopt(.adopted), .policy(.none))
        catalog.wallMilliseconds = WallTime(milliseconds: 2 * Self.hour)
        send(.over(key))
        #expect(catalog.entries[key]?.state == .deleting)
    }

    @Test func aChannelThatIsBeingCreatedBecomesPermanent() {
        send(create)
        #expect(stored(send(permanent(), .created(channelID: [65]))) == .permanent)
    }

    @Test func anAdoptionSaysWhatTheSettingsWillDo() throws {
        let unrecorded = try #require(summary(send(adopt([]), .policy(.none)))?.warning)
        #expect(!unrecorded.contains("end_after_idle_s") && unrecorded.contains("3600000 ms after any end"))
        let recorded = send(adopt(.adopted))
        #expect(stored(recorded) == .adopted)
        #expect(summary(recorded)?.warning?.contains("after your backend ends it") == true)
        let permanent = try #require(summary(send(adopt([.adopted, .permanent]))))
        #expect(permanent.warning == nil && permanent.marks == [.adopted, .permanent])
    }

    @Test func onlyTheRestoreOfAForeignIDIsAnAdoption() {
        func restore(_ id: UInt8, _ marks: ChannelMarks) -> ChannelMarks? {
            stored(send(.restore(origin: 1, app: 0, key: key, channelID: [id], marks: marks), .policy(.none)))
        }
        send(create, .created(channelID: [65]))
        #expect([restore(66, []), restore(65, .adopted), restore(67, .adopted)] == [[], [], .adopted])
    }

    @Test(arguments: [ChannelDeletionCause.requested, .ended, .activityOver, .resumed])
    func everyDeletionIsReportedWithItsCause(cause: ChannelDeletionCause) {
        var entry = ChannelEntry(app: 0, policy: .none, state: cause == .resumed ? .deleting : .live)
        (entry.channelID, entry.keptUntil, catalog.wallMilliseconds) = ([65], 1, 2)
        catalog.restore(key, entry)
        _ = catalog.finishRestore()
        let input: ChannelInput =
            switch cause {
            case .requested: .delete(origin: 1, app: 0, key: key)
            case .ended: .over(key)
            case .activityOver, .resumed: .unwanted(key)
            }
        #expect(send(input, .deleted).count { $0 == .notice(.channelDeleted(key, cause)) } == 1)
    }

    @Test func onlyARowWithMarksHasTheNewLayout() {
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        (entry.channelID, entry.createdAt) = ([65], 7)
        #expect(entry.row.first == 5)
        entry.marks = .adopted
        #expect(entry.row.first == 6 && ChannelEntry(row: entry.row, app: 0) == entry)
        #expect(ChannelEntry(row: entry.row.dropLast() + [4], app: 0) == nil)
    }
}
