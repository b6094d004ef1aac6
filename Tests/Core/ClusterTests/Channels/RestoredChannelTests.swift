import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonChannels

/// A new coordinator's catalog with one stored name, whose channel is `current`.
@Suite final class RestoredChannelTests {
    private let key = CoreDriver.channel()
    private let current: [UInt8] = [65]
    private let former: [UInt8] = [66]
    private let catalog = ChannelCatalog(settings: OwnerSettings(apps: ["shop"]))
    private var now = BootTime(milliseconds: 1_000)

    private func load(_ state: ChannelState = .live, formerIsServed: Bool? = nil) {
        var entry = ChannelEntry(app: 0, policy: .none, state: state)
        (entry.channelID, entry.replacements) = (state == .failed ? nil : current, 1)
        catalog.restore(key, entry)
        guard let formerIsServed else { return }
        var formers = FormerChannels()
        formers.add(former, isServed: formerIsServed)
        catalog.restore(key, formers)
    }

    @discardableResult private func send(_ input: ChannelInput) -> [ChannelCatalog.Effect] {
        catalog.handle(input, now: now)
        return catalog.takeEffects()
    }

    @discardableResult private func respond(_ response: ChannelAnswer) -> [ChannelCatalog.Effect] {
        send(.answered(intent: catalog.lastIntent, response: response))
    }

    /// Returns what APNs is asked afterwards.
    private func wait(seconds: Int64) -> [ChannelOperation] {
        now += seconds * 1_000
        catalog.advance(now: now)
        return operations(catalog.takeEffects())
    }

    private func operations(_ effects: [ChannelCatalog.Effect]) -> [ChannelOperation] {
        effects.compactMap { if case .manage(_, _, let operation) = $0 { operation } else { nil } }
    }

    private func channel(_ effects: [ChannelCatalog.Effect]) -> ChannelSummary? {
        for case .response(_, .channel(let summary, _)) in effects { return summary }
        for case .response(_, .channels(let summaries)) in effects { return summaries.first }
        return nil
    }

    /// While the former channel gets the events too, the replacement has cost no subscriber.
    @Test(arguments: [false, true]) func aReplacementCountsUnlessTheFormerChannelIsServed(isServed: Bool) {
        load(formerIsServed: isServed)
        #expect(channel(send(.show(origin: 1, key: key)))?.replacements == (isServed ? 0 : 1))
    }

    @Test func eachChannelKeepsItsPolicyThroughARestore() throws {
        load()
        send(.restore(origin: 1, app: 0, key: key, channelID: former))
        #expect(channel(respond(.policy(.mostRecent)))?.policy == .mostRecent)
        let stored = try #require(catalog.formers[key]?.row.flatMap { FormerChannels(row: $0) })
        #expect(stored.served == [.init(id: current, otherPolicy: StoragePolicy.none)])
        send(.restore(origin: 2, app: 0, key: key, channelID: current))
        respond(.policy(.none))
        #expect(catalog.entries[key]?.alsoServed == [.init(id: former, otherPolicy: .mostRecent)])
    }

    @Test func aRestoreToAnotherPolicyWaitsForTheUpgrade() {
        load()
        catalog.storesOtherPolicies = false
        send(.restore(origin: 1, app: 0, key: key, channelID: former))
        #expect(channel(respond(.policy(.mostRecent))) == nil && catalog.entries[key]?.channelID == current)
    }

    /// Release 0.10 stored one policy for all of a name's channels.
    @Test func theCheckOfAFormerChannelCorrectsItsPolicy() {
        load(formerIsServed: true)
        _ = wait(seconds: 0)
        respond(.policy(.mostRecent))
        #expect(catalog.entries[key]?.alsoServed == [.init(id: former, otherPolicy: .mostRecent)])
    }

    @Test(arguments: [false, true]) func aCreateWithoutStorageTakesTheExistingChannel(isOpen: Bool) {
        load()
        let effects = send(.create(origin: 1, app: 0, key: key, policy: .mostRecent, takesAnyPolicy: isOpen))
        #expect(channel(effects)?.channelID == (isOpen ? current : nil))
    }

    @Test func aFormerChannelThatGoesMissingIsLookedForWithoutBackoff() {
        load(formerIsServed: true)
        #expect(wait(seconds: 0) == [.read(channelID: former)])
        respond(.policy(.none))
        #expect(wait(seconds: 30) == [.read(channelID: former)])
        respond(.missing)
        #expect(wait(seconds: 29) == [])
        #expect(wait(seconds: 1) == [.read(channelID: former)])
    }

    /// A backend's adoption is repeated at each deploy, also after its channel has been replaced.
    @Test func adoptingAFormerChannelAgainReturnsTheCurrentOne() {
        load(formerIsServed: false)
        let effects = send(.adopt(origin: 1, app: 0, key: key, channelID: former, policy: nil))
        #expect(channel(effects)?.channelID == current)
    }

    @Test func aLostChannelIsRestoredOnceAPNsConfirmsIt() {
        load(.replacing)
        let effects = send(.restore(origin: 1, app: 0, key: key, channelID: current))
        #expect(operations(effects) == [.read(channelID: current)] && channel(effects) == nil)
        let restored = channel(respond(.policy(.none)))
        #expect(restored?.state == .live && restored?.channelID == current)
    }

    @Test func runningAndQueuedRestoresAreToldToRetryWhenLeadershipEnds() {
        load()
        for origin: UInt64 in [1, 2] { send(.restore(origin: origin, app: 0, key: key, channelID: former)) }
        catalog.reset()
        var told: [UInt64] = []
        for case .response(let origin, .refused(_, .some)) in catalog.takeEffects() { told.append(origin) }
        #expect(told.sorted() == [1, 2])
    }

    @Test func aNameWhoseCreateHadFailedBecomesPermanent() {
        load(.failed)
        send(.createPermanent(origin: 1, app: 0, key: key, policy: nil, by: ChannelProducer()))
        #expect(channel(respond(.created(channelID: current)))?.marks == .permanent)
    }

    @Test func aCorrectedBundleIDIsCheckedWithoutBackoff() {
        func use(bundleID: String) {
            var settings = OwnerSettings(apps: ["shop"])
            settings.channelScopes[0] = ChannelScope(environment: "sandbox", bundleID: bundleID, isSimulator: false)
            catalog.use(settings)
        }
        load()
        use(bundleID: "com.example.shpo")
        #expect(wait(seconds: 0) == [.list])
        #expect(operations(respond(.refused(reason: "TopicDisallowed"))) == [])
        use(bundleID: "com.example.shop")
        #expect(wait(seconds: 0) == [.list])
    }
}
