import Testing

@testable import Web

@Suite struct ConnectionRoomTests {
    private let room = ConnectionRoom(connectionsMax: 4, perAddressMax: 3)

    private func guest(_ address: String, _ idleSince: Int64, known: Bool = false, served: Bool = false)
        -> ConnectionRoom.Guest
    {
        .init(address: address, idleSince: idleSince, isKnown: known, isServed: served)
    }

    @Test func whoHasShownNothingAndWaitsLongestGivesWay() {
        let three = [guest("a", 5, known: true), guest("b", 9), guest("c", 7)]
        #expect(room.welcome(from: "d", three) == .free)
        #expect(room.welcome(from: "d", three + [guest("e", 8)]) == .insteadOf(2))
        let known = [2, 1, 3, 4].map { guest("\($0)", $0, known: true) }
        #expect(room.welcome(from: "d", known) == .insteadOf(1))
    }

    @Test func anAddressHasItsOwnPlaces() {
        let three = [guest("a", 3), guest("a", 2), guest("a", 4)]
        #expect(room.welcome(from: "a", three) == .insteadOf(1))
        #expect(room.welcome(from: "b", three) == .free)
    }

    /// An unauthenticated connection has no claim to a place, whether it sends a request or stays silent.
    @Test func whoIsServedStays() {
        let served = (0..<4).map { guest("\($0)", 0, known: true, served: true) }
        #expect(room.welcome(from: "d", served) == .none)
        #expect(room.welcome(from: "d", served.dropLast() + [guest("e", 9, served: true)]) == .insteadOf(3))
    }
}
