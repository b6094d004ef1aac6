import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonOwner
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

/// What an owner reports about how full its tables are.
@Suite struct UsageSurveyTests {
    private var settings = OwnerSettings(apps: ["shop"])

    private func usages(_ capacity: Capacity, _ site: Stadium) -> [String] {
        site.driver.core.status.usages.filter { $0.capacity == capacity }.map { "\($0.holder):\($0.count)" }
    }

    @Test mutating func theFullestRunningActivityIsNamedOnceItIsOverHalfFull() {
        settings.tokensPerActivityMax = 8
        var site = Stadium(driver: CoreDriver(settings: settings))
        for (name, count) in [("small", 2), ("large", 8), ("medium", 7)] {
            for number in 0..<count { site.driver.register("\(name)\(number)", CoreDriver.activity(name)) }
        }
        #expect(usages(.updateTokens, site) == [":17"] && usages(.keys, site) == [":3"])
        #expect(usages(.activityTokens, site) == ["large:8"])
        site.publish(CoreDriver.event("over", CoreDriver.activity("large"), .end))
        #expect(usages(.activityTokens, site) == ["medium:7"])
        site.send(.forget(origin: 1, key: CoreDriver.activity("medium")))
        #expect(usages(.activityTokens, site) == [":0"])
    }

    @Test func aTopicStartCountsItsDevicesAndItsChannel() {
        var site = Stadium()
        site.add([Stadium.fan("ann"), Stadium.fan("bob"), Stadium.fan("cat", topics: [])])
        site.deliver(Stadium.start())
        #expect([.topicStarts, .appChannels].flatMap { usages($0, site) } == [":2", "shop:1"])
    }

    @Test(arguments: [false, true]) mutating func onlyTheRegistrysOwnerReportsClusterLimits(ownsRegistry: Bool) {
        let limits: [Capacity: Int] = [
            .producerTokens: 1, .producerStarts: 1, .producerDevices: 1, .producerChannels: 1,
        ]
        settings.quotas = [Array("p".utf8): ProducerQuota(limits)]
        var node = OwnerDriver(settings: settings)
        if ownsRegistry { node.adopt([Shard.registry]) }
        let own: Set<Capacity> = [
            .keys, .updateTokens, .activityTokens, .topicStarts, .activityStarts, .producerTokens, .producerStarts,
        ]
        let shared: Set<Capacity> = [.appChannels, .deviceTokens, .signOuts, .producerDevices, .producerChannels]
        #expect(Set(node.core.status.usages.map(\.capacity)) == own.union(ownsRegistry ? shared : []))
    }

    @Test mutating func aRefusalBlamesMemoryOnlyIfTheLimitFollowsIt() {
        settings.followingMemory = [.keys]
        settings.quotas = [[1]: ProducerQuota([:], followingMemory: [.producerKeys])]
        let cases: [(Capacity, UInt8)] = [(.keys, 2), (.producerKeys, 1), (.producerKeys, 2), (.producerTokens, 1)]
        let faults = cases.map { settings.refusal(at: $0, of: [$1], fixed: Fault(.badField, "set")) }
        #expect(faults.map { $0.detail.contains(Capacity.memoryRemedy) } == [true, true, false, false])
    }
}
