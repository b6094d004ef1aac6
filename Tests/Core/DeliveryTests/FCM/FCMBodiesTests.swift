import LiveActivity
import Testing

@testable import CarillonDelivery

/// How often the bodies of FCM requests are rendered.
@Suite struct FCMBodiesTests {
    private var bodies = FCMBodies()

    private func start(_ state: Int = 0, type: String = "Match") -> PushItem {
        fcmItem(
            #"{"aps":{"content-state":{"n":\#(state)},"alert":"Go"}}"#,
            start: #"{"aps":{"attributes-type":"\#(type)","attributes":{}}}"#, event: .start)
    }

    /// Checks that the item gets the same body as from an empty cache.
    private mutating func send(_ item: PushItem, at seconds: Int64 = 1_000) {
        let token = Destination(kind: .startToken, app: 0, address: Array("@token:1".utf8))
        var empty = FCMBodies()
        let expected: [UInt8]? = empty.body(of: item, to: token, nowSeconds: seconds)
        let body: [UInt8]? = bodies.body(of: item, to: token, nowSeconds: seconds)
        #expect(body != nil && body == expected)
    }

    @Test mutating func interleavedStartsAreRenderedOnceForAllTheirOffers() {
        for number in UInt64(0)..<100 {
            var item: PushItem = start(Int(number % 20))
            (item.keyHandle, item.offer.number, item.collapseID, item.isBulk) = (number, number, number, number > 50)
            send(item)
        }
        #expect(bodies.renderingCount == 20)
    }

    @Test mutating func whateverChangesTheMessageRendersItAgain() {
        let changes: [(inout PushItem) -> Void] = [
            { _ in }, { $0.quiet = true }, { $0.timestampSeconds += 1 }, { $0.expirationSeconds += 1 },
            { $0.offer.subject = .dismissal },
        ]
        for change in changes {
            var item: PushItem = start()
            change(&item)
            send(item)
        }
        send(start(type: "Order"))
        send(start(), at: 1_001)
        #expect(bodies.renderingCount == changes.count + 2)
    }

    @Test mutating func theCacheIsBounded() {
        for state in 0...FCMBodies.keptMax { send(start(state)) }
        send(start(0))
        #expect(bodies.renderingCount == FCMBodies.keptMax + 2)
    }
}
