import CarillonCoordination
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonReplication
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonDevices
@testable import CarillonOwner

/// The cards of an Android device use the registry's copy of its token, on every node.
@Suite struct TokenSharingTests {
    private var net: NodeNet
    private let token: Destination = CoreDriver.startToken("@" + String(repeating: "t", count: 163))
    private let key: Key

    /// Starts one card.
    init() throws {
        var settings = OwnerSettings(apps: ["cricket"])
        (settings.cardPolicies[0], settings.androidApps) = (CardPolicy(renewAfterMilliseconds: 0), [0])
        net = NodeNet(["n1", "n2", "n3"], placedOnly: Set(0..<128).union([Shard.registry]), ownerSettings: settings)
        let isPlaced = net.until(30_000) { net in
            let placement = net.nodes["n1"]!.core.state.placement
            return net.placedOnly!.allSatisfy { placement[$0].replicas.count == 3 && placement[$0].former.isEmpty }
        }
        try #require(isPlaced)
        net.advance(2_000)
        let found = net.up.compactMap(net.key(ownedBy:)).first
        key = try #require(found)
        var device = DeviceUpdate("u/d")
        device.tokens = [DeviceUpdate.Token(token)]
        try tellRegistry(.updating([device]))
        try publish("s", .start)
    }

    private mutating func tellRegistry(_ input: OwnerInput) throws {
        let owner = try #require(net.up.first { net.nodes[$0]!.core.owner.owns(Shard.registry) })
        net.give(owner, .request(input))
        net.advance(500)
    }

    private mutating func publish(_ id: String, _ kind: EventKind) throws {
        var event = CoreDriver.event(id, key, kind)
        let start = kind == .start ? #","attributes-type":"Score","attributes":{}"# : ""
        event.payload = Array(#"{"aps":{"event":"\#(kind.name)","content-state":{}\#(start)}}"#.utf8)
        event.layout = PayloadLayout(stampOffset: 8, stampLength: 0, stampInsertion: .beforeMembers)
        if kind == .start { event.audience = StartAudience(user: Array("u".utf8), attributesType: CoreDriver.type) }
        let owner = try #require(net.owner(of: key))
        net.give(owner, .request(.publish(event)))
        net.advance(2_000)
    }

    /// Whether each copy of the card borrows from the registry: those of the three tables and of the subscriber.
    private var borrowing: [Bool] {
        net.up.flatMap { name -> [Bool] in
            let core = net.nodes[name]!.core
            let (shards, tokens) = (core.shards!, core.owner.events.tokens.active)
            let lender = shards.rows(of: Shard.registry).first { $0.content.kind == StoredKind.deviceToken.rawValue }
            let rows =
                shards.rows(of: core.shard(of: key)!).map(\.content).filter { $0.kind == StoredKind.token.rawValue }
                + tokens.some(scanning: 9).map(\.stored)
            return rows.map { $0.storage.borrows(from: lender?.content.bytes ?? []) }
        }
    }

    @Test mutating func ownersAndReplicasBorrowAlsoAfterARestart() throws {
        #expect(borrowing == [true, true, true, true])
        for name in net.up { net.start(name) }
        #expect(borrowing == [true, true, true])
        let isServed = net.until(30_000) { [key] in $0.owner(of: key).map($0.maySend) == true }
        try #require(isServed)
        try publish("u", .update)
        #expect(borrowing == [true, true, true, true])
        #expect(net.offers.last?.event == .update && net.lastDestinations.map(\.deviceToken) == [token])
    }

    @Test func theSubscriberUsesTheRowThatWasWrittenBeforeItsStart() throws {
        let owner = try #require(net.owner(of: key))
        let core = net.nodes[owner]!.core
        let stored: RowContent = core.owner.events.tokens.active.token(at: 0).stored
        let rows: [RowContent] = core.shards!.rows(of: core.shard(of: key)!).map(\.content)
        #expect(rows.contains { $0.storage.isShared(with: stored.storage) })
    }

    @Test mutating func aRewrittenRowOfTheRegistryIsNotKeptAlive() throws {
        let owner = try #require(net.up.first { net.nodes[$0]!.core.owner.owns(Shard.registry) })
        net.nodes[owner]!.core.owner.registry.renew(token)
        net.advance(500)
        #expect(borrowing == [false, false, false, false])
        net.advance(61_000)
        #expect(borrowing == [true, true, true, true])
    }

    @Test mutating func theRemovalAfterASignOutOutlivesTheRegistrysTokenAndTheOwner() throws {
        net.acceptsOffers = false
        try tellRegistry(.signingOut("u/d", ends: true))
        #expect(net.up.allSatisfy { net.nodes[$0]!.core.owner.registry.table.count == 0 })
        net.kill(try #require(net.owner(of: key)))
        net.offers = []
        let isSent = net.until(30_000) { $0.offers.last?.event == .end }
        #expect(isSent && net.lastDestinations.map(\.deviceToken) == [token])
    }
}
