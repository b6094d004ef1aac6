import CarillonClockLiterals
import CarillonCoreFixtures
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonChannels

/// The catalog gives a name to a channel that already exists at APNs.
@Suite struct ChannelAdoptionTests {
    private typealias Effects = [ChannelCatalog.Effect]

    private let key = CoreDriver.channel()
    private let catalog = ChannelCatalog(settings: OwnerSettings(apps: ["shop"]))

    private func adopt(_ name: String = "match", id: UInt8 = 65, policy: StoragePolicy? = nil) -> Effects {
        let key = CoreDriver.channel(name)
        catalog.handle(.adopt(origin: 1, app: 0, key: key, channelID: [id], policy: policy), now: 1_000)
        return catalog.takeEffects()
    }

    private func answer(_ response: ChannelAnswer = .policy(.mostRecent)) -> Effects {
        catalog.handle(.answered(intent: catalog.lastIntent, response: response), now: 1_000)
        return catalog.takeEffects()
    }

    private func stored(_ effects: Effects) -> ChannelEntry? {
        for case .write(key, let row?) in effects { return ChannelEntry(row: row, app: 0) }
        return nil
    }

    private func expectRefusal(
        _ effects: Effects, _ code: Code, at place: String = "", retry: Bool = false,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        let matches = effects.map {
            if case .response(1, .refused(let fault, let wait)) = $0 {
                fault.code == code && fault.place == place && (wait != nil) == retry
            } else {
                false
            }
        }
        #expect(matches == [true], "\(effects)", sourceLocation: sourceLocation)
    }

    @Test func aConfirmedChannelIsStoredBeforeAnyoneIsTold() throws {
        catalog.wallMilliseconds = 5_000
        #expect(adopt() == [.manage(intent: 1, app: 0, .read(channelID: [65]))])
        let effects = answer()
        let entry = try #require(stored(effects))
        #expect(entry.channelID == [65] && entry.policy == .mostRecent && entry.state == .live)
        #expect(entry.createdAt == 5_000)
        let reply = Reply.channel(entry.summary(of: key), isNew: true)
        #expect(effects == [.write(key, entry.row), .changed(key), .response(origin: 1, reply)])
        #expect(adopt() == [.response(origin: 1, .channel(entry.summary(of: key), isNew: false))])
    }

    @Test func aFailedNameTakesTheChannelAndKeepsItsDate() {
        var failed = ChannelEntry(app: 0, policy: .none, state: .failed)
        failed.createdAt = 77
        catalog.restore(key, failed)
        _ = adopt()
        let effects = answer()
        #expect(effects.first == .write(key, nil))
        #expect(stored(effects)?.createdAt == 77 && stored(effects)?.channelID == [65])
    }

    @Test func whatAPNsDoesNotConfirmIsRefused() {
        func outcome(_ response: ChannelAnswer) -> Effects {
            _ = adopt(policy: .mostRecent)
            return answer(response)
        }
        expectRefusal(outcome(.policy(.none)), .badField, at: "storage")
        expectRefusal(outcome(.missing), .badField, at: "channel_id")
        expectRefusal(outcome(.refused(reason: "400 BadChannelId")), .badField, at: "channel_id")
        expectRefusal(outcome(.refused(reason: "403 Forbidden")), .channelFailed)
        expectRefusal(outcome(.unavailable(reason: "503")), .channelFailed, retry: true)
        #expect(catalog.entries.isEmpty)
    }

    @Test func aNameOrIDInUseIsRefusedWithoutAskingAPNs() {
        _ = adopt()
        _ = answer()
        expectRefusal(adopt(id: 66), .badField, at: "channel_id")
        expectRefusal(adopt("other"), .badField, at: "channel_id")
        expectRefusal(adopt(policy: StoragePolicy.none), .badField, at: "storage")
        catalog.unloaded[[67]] = CoreDriver.channel("unloaded")
        expectRefusal(adopt("other", id: 67), .badField, at: "channel_id")
    }

    @Test func aNameThatIsBeingDeletedMustWait() {
        catalog.restore(key, ChannelEntry(app: 0, policy: .none, state: .deleting))
        expectRefusal(adopt(), .channelFailed, retry: true)
    }

    @Test func theFirstOfTwoNamesGetsTheChannel() {
        _ = adopt()
        #expect(adopt("other").isEmpty)
        #expect(stored(answer()) != nil)
        expectRefusal(answer(), .badField, at: "channel_id")
    }

    @Test func waitingAdoptionsAreBounded() {
        var settings = catalog.settings
        settings.channelsPerAppMax = 1
        catalog.use(settings)
        _ = adopt()
        #expect(adopt("second", id: 66).isEmpty)
        expectRefusal(adopt("third", id: 67), .overloaded, retry: true)
    }
}
