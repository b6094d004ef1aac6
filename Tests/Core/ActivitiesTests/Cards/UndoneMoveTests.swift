import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

/// A failover of the registry takes back a phone's move to another name, under which it has had a start already.
@Suite struct UndoneMoveTests {
    private func registryRows(_ stadium: Stadium) -> [CoreDriver.Row: [UInt8]] {
        stadium.driver.disk.filter { $0.key.shard == Shard.registry }
    }

    @Test(arguments: ["17.4", "18.2"]) func noGenerationIsSentTwice(os: String) {
        var stadium = Stadium(renewAfter: Stadium.renewalAge, fans: [Stadium.fan("ann", os: os)])
        stadium.deliver(Stadium.start())
        if os == "17.4" { stadium.report("ann", 1) }
        let committed = registryRows(stadium)
        var reinstalled = Stadium.fan("ann", os: os)
        reinstalled.name.device = Array("next".utf8)
        stadium.add([reinstalled])
        stadium.run(after: 10_000)
        #expect(stadium.cards == ["ann1", "ann2"])

        stadium.driver.disk = stadium.driver.disk.filter { $0.key.shard != Shard.registry }.merging(committed) { $1 }
        stadium.crash()
        stadium.run(after: 180_000)
        #expect(stadium.cards == ["ann1", "ann2", "ann3"])

        // Only a card on a channel is renewed without its phone's report.
        guard os == "18.2" else { return }
        stadium.add([reinstalled])
        stadium.run(after: 8 * Stadium.hour + Stadium.hour / 6)
        #expect(stadium.cards == ["ann1", "ann2", "ann3", "ann4"])
    }

    @Test(arguments: ["17.4", "18.2"]) func aFirstStartUnderTheNewNameIsNotSentAgain(os: String) {
        var stadium = Stadium(renewAfter: Stadium.renewalAge, fans: [Stadium.fan("ann", os: os)])
        let committed = registryRows(stadium)
        stadium.driver.core.confirmRegistryRows { _ in nil }
        var reinstalled = Stadium.fan("ann", os: os)
        reinstalled.name.device = Array("next".utf8)
        stadium.add([reinstalled])
        stadium.deliver(Stadium.start())
        #expect(stadium.cards == ["ann1"])

        stadium.driver.core.handoff.relinquish([Shard.registry])
        let rows = committed.map { RowContent(kind: $0.key.kind, key: $0.key.key, value: $0.value) }
        stadium.driver.core.observe(registry: rows.sorted { $0.kind < $1.kind }, isWhole: true)
        stadium.run(after: 180_000)
        #expect(stadium.cards == ["ann1", "ann2"])
    }
}
