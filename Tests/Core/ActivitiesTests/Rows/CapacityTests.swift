import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonOwner
import CarillonTransfer
import Codes
import Testing
import Wire

/// A node with limits of 20 keys, and 10 for each producer, whose spare memory holds 100.
@Suite struct CapacityTests {
    private var serial = 0
    private var lastRefusal = ""

    private func node(isSet: Bool) -> CoreDriver {
        var settings = OwnerSettings(apps: ["shop", "rides"])
        (settings.keysMax, settings.followingMemory) = (20, isSet ? [] : [.keys])
        let quota = ProducerQuota([.producerKeys: 10], followingMemory: isSet ? [] : [.producerKeys])
        settings.quotas = [Array("p1".utf8): quota, Array("p2".utf8): quota]
        return CoreDriver(settings: settings)
    }

    /// Creates activities until one is refused, and returns how many there were.
    private mutating func fill(_ node: inout CoreDriver, app: UInt16 = 0, producer: String = "p1", room: Int = 100)
        -> Int
    {
        for count in 0..<200 {
            serial += 1
            let spare = max(0, room - node.core.status.keyCount) * Capacity.keys.bytesEach
            node.core.memoryRoom = MemoryRoom(bytes: 1 << 30, spareBytes: spare)
            var event = CoreDriver.event(
                "e", Key(app: node.settings.apps[Int(app)], kind: .activity, name: "\(serial)")!)
            (event.app, event.producer, event.limits.keys) = (app, Array(producer.utf8), 10)
            for case .reply(_, .refused(let fault, _)) in node.publishDurably(event) {
                lastRefusal = fault.detail
                return count
            }
        }
        return .max
    }

    @Test mutating func aLimitThatIsSetKeepsItsMeaning() {
        var node = node(isSet: true)
        #expect(fill(&node) == 10 && fill(&node, app: 1) == 0)
        #expect(
            node.core.status.usages.filter(\.isNear) == [CapacityUsage(.producerKeys, of: "p1", count: 10, most: 10)])
    }

    @Test mutating func appsOfOneProducerShareTheSpareMemory() {
        var node = node(isSet: false)
        #expect(fill(&node) == 75)
        #expect(node.core.status.usages.filter(\.isFull).map(\.capacity) == [.keys, .producerKeys])
        #expect(lastRefusal.contains(Capacity.memoryRemedy) && !lastRefusal.contains("names = "))
        #expect(fill(&node, app: 1) == 18)
    }

    @Test mutating func anotherProducerKeepsItsDefaultWithoutSpareMemory() {
        var node = node(isSet: false)
        #expect(fill(&node) == 75 && fill(&node, producer: "p2", room: 0) == 10)
    }
}
