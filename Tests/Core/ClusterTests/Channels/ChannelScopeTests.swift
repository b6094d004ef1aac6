import CarillonCoreFixtures
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination

/// Channel IDs after an app's environment or bundle ID changes.
@Suite struct ChannelScopeTests {
    private let key: Key = CoreDriver.channel()
    private var create: ChannelInput { .create(origin: 1, app: 0, key: key, policy: .mostRecent) }

    /// Without an environment no scope is stored, as in 0.2.
    private func settings(_ environment: String?, bundleID: String = "com.example.shop") -> OwnerSettings {
        var settings = OwnerSettings(apps: ["shop"])
        settings.channelScopes[0] = environment.map {
            ChannelScope(environment: $0, bundleID: bundleID, isSimulator: $0 == "simulator")
        }
        return settings
    }

    /// Creates CH1 in one environment and restarts in another.
    private func moved(from old: String?, to new: String) -> NodeDriver {
        var driver = NodeDriver(settings: settings(old))
        driver.makeChannel()
        driver.settings = settings(new)
        driver.restart()
        return driver
    }

    private func respond(
        _ driver: inout NodeDriver, to effects: [NodeEffect], _ response: ChannelAnswer
    ) throws -> [NodeEffect] {
        let intent = try #require(effects.operations.first).intent
        return driver.manage(.answered(intent: intent, response: response)) + driver.commit()
    }

    /// The ID in each channel of the responses; "-" where there is none.
    private func ids(_ effects: [NodeEffect]) -> [String] {
        effects.replies.flatMap { reply -> [ChannelSummary] in
            if case .channel(let one, _) = reply { return [one] }
            if case .channels(let all) = reply { return all }
            return []
        }.map { $0.channelID.map { String(decoding: $0, as: UTF8.self) } ?? "-" }
    }

    @Test(arguments: ["simulator", "sandbox", nil])
    func callersGetOnlyTheNewEnvironmentsID(old: String?) throws {
        var driver = moved(from: old, to: "production")
        let listing = driver.effects
        for input in [create, .show(origin: 2, key: key), .list(origin: 3, app: 0)] {
            #expect(driver.manage(input).replies.isEmpty)
        }
        let creating = try respond(&driver, to: listing, .listed([]))
        #expect(ids(creating) == ["-", "-"])
        #expect(ids(try respond(&driver, to: creating, .created(channelID: Array("CH2".utf8)))) == ["CH2"])
        driver.restart()
        #expect(ids(driver.manage(create)) == ["CH2"])
        #expect(driver.core.state.channelCount == 1)
    }

    @Test(arguments: [true, false])
    func changingBackRestoresTheID(wasReplaced: Bool) throws {
        var driver = moved(from: "production", to: "sandbox")
        let creating = try respond(&driver, to: driver.effects, .listed([]))
        if wasReplaced { _ = try respond(&driver, to: creating, .created(channelID: Array("CH2".utf8))) }
        driver.settings = settings("production")
        driver.restart()
        #expect(try respond(&driver, to: driver.effects, .listed([Array("CH1".utf8)])).operations.isEmpty)
        #expect(ids(driver.manage(create)) == ["CH1"])
    }

    @Test func theOldIDIsWithheldWhileAPNsRefuses() throws {
        var driver = moved(from: "simulator", to: "production")
        _ = try respond(&driver, to: driver.effects, .unavailable(reason: "InvalidProviderToken"))
        #expect(driver.manage(create).refusals == ["channel-failed"])
        #expect(ids(driver.manage(.show(origin: 2, key: key))) == ["-"])
        #expect(driver.wait(milliseconds: 1_500).operations.map(\.operation) == [.list])
    }

    @Test(arguments: [ChannelAnswer.listed([Array("CH1".utf8)]), .unavailable(reason: "timeout")])
    func anUpgradeKeepsTheID(response: ChannelAnswer) throws {
        var driver = moved(from: nil, to: "production")
        #expect(try respond(&driver, to: driver.effects, response).operations.isEmpty)
        #expect(ids(driver.manage(create)) == ["CH1"])
    }

    @Test func aReloadedBundleIDIsChecked() throws {
        var driver = moved(from: "sandbox", to: "sandbox")
        #expect(driver.effects.operations.isEmpty)
        driver.core.useApps(of: settings("sandbox", bundleID: "com.example.other"), now: driver.now)
        let listing = driver.manage(create) + driver.commit()
        #expect(listing.replies.isEmpty)
        #expect(try respond(&driver, to: listing, .listed([])).operations.map(\.operation) == [.create(.mostRecent)])
    }
}
