import Testing
import Wire

@testable import CarillonClient

/// Which changes to devices may be in flight together.
@Suite struct DeviceOrderTests {
    private func update(_ users: String...) -> ProducerMessage {
        var lines = JSONLines()
        for user in users { lines.append(DeviceRegistration(user: user, device: "d").line) }
        return .devices(DeviceRequest(app: "a", .update(lines)))
    }

    private func sendable(_ messages: ProducerMessage...) -> [Bool] {
        var order = DeviceOrder()
        return messages.map { order.add(DeviceOrder.Footprint($0)) }
    }

    @Test func aSignOutWaitsForEarlierChangesOfItsUser() throws {
        let signOut = ProducerMessage.devices(DeviceRequest(app: "a", .remove(ends: true), user: "u1"))
        let token = Registration(app: "a", ordinaryToken: try #require(PushToken("ab")), user: "u1", device: "d")
        #expect(sendable(update("u1"), signOut, update("u2")) == [true, false, true])
        #expect(sendable(.register(token), signOut) == [true, false])
        #expect(
            sendable(update("u1", "u2"), signOut, .register(token), .ping(sequence: 1)) == [true, false, false, true])
    }

    @Test func anAdminsEndsLeaveTogether() throws {
        let ends = try ["a", "b"].map { name in
            let target = try #require(Target(app: "a", kind: .activity, name: name))
            return ProducerMessage.devices(DeviceRequest(app: "a", .operate(target, .endActivity(removesCards: true))))
        }
        #expect(sendable(ends[0], ends[1]) == [true, true])
    }
}
