import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import Testing
import Wire

/// A phone may have one push-to-start token for each attributes type, or the same for all.
@Suite struct SharedStartTokenTests {
    private var owner = OwnerDriver()
    private var reader = OwnerDriver()
    private var startCount = 0

    init() {
        owner.adopt([Shard.registry])
        reader.adopt(Array(0..<Shard.registry))
    }

    /// Changes the registry, and returns what the node that observes it does then.
    @discardableResult
    private mutating func register(_ token: String, _ type: String, isRemoval: Bool = false) -> [OwnerEffect] {
        let input = DeviceTokenInput(
            origin: owner.origin(), name: CoreDriver.name("phone"), destination: CoreDriver.startToken(token),
            attributesType: Array(type.utf8))
        let out = owner.send(isRemoval ? .unregisterDevice(input) : .registerDevice(input)) + owner.commitAll()
        #expect(out.refusals.isEmpty)
        reader.core.observe(registry: out.writes.map(\.content))
        #expect(reader.core.status.deviceTokenCount == owner.core.status.deviceTokenCount)
        #expect(owner.rows(of: Shard.registry).count == owner.core.status.deviceTokenCount)
        return reader.endTurn() + reader.commitAll()
    }

    /// Starts an activity of each type, and returns the tokens that the starts go to.
    private mutating func start(_ types: String...) -> [String] {
        var tokens: [String] = []
        for type in types {
            startCount += 1
            var start = CoreDriver.start("s", key: CoreDriver.activity("a\(startCount)"))
            start.audience = StartAudience(user: CoreDriver.user, attributesType: Array(type.utf8))
            reader.publish(start)
            tokens += reader.commitAll().offers.flatMap(\.destinations).map {
                String(decoding: $0.address, as: UTF8.self)
            }
        }
        return tokens
    }

    @Test mutating func tokenOfTwoTypesStartsBothUntilItIsUnregistered() {
        for type in ["Ride", "Order", "Ride"] { register("s1", type) }
        #expect(start("Ride", "Order") == ["s1", "s1"] && owner.core.status.deviceTokenCount == 1)
        register("s1", "Ride", isRemoval: true)
        #expect(start("Ride", "Order").isEmpty)
    }

    @Test mutating func nextSharedTokenReplacesTheOneBefore() {
        for type in ["Ride", "Order"] { register("s1", type) }
        register("s2", "Ride")
        #expect(start("Ride", "Order") == ["s2", "s1"])
        register("s2", "Order")
        #expect(start("Ride", "Order") == ["s2", "s2"] && owner.core.status.deviceTokenCount == 1)
    }

    @Test mutating func tokensOfOneTypeEachStayApart() {
        register("s1", "Ride")
        register("s2", "Order")
        #expect(start("Ride", "Order", "Food") == ["s1", "s2"])
    }

    @Test mutating func sharedTokenReplacesThatOfATypeAndLeavesItsStartAlone() {
        register("s1", "Ride")
        for type in ["Order", "Food"] { register("s2", type) }
        #expect(start("Ride") == ["s1"])
        #expect(register("s2", "Ride").offers.isEmpty)
        #expect(start("Ride") == ["s2"] && owner.core.status.deviceTokenCount == 1)
    }

    @Test mutating func startIsRecalledFromAnUnregisteredTokenBesideASharedOne() {
        for type in ["Ride", "Order"] { register("s1", type) }
        register("s2", "Ride")
        #expect(start("Ride") == ["s2"])
        #expect(register("s2", "Ride", isRemoval: true).offers.map(\.item.isRecall) == [true])
    }
}
