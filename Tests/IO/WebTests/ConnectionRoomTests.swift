import Testing

@testable import CarillonWeb

@Suite struct ConnectionRoomTests {
    private let room = ConnectionRoom(connectionsMax: 4, perAddressMax: 3, protectsIdle: true)

    private func guest(_ address: String, _ idleSince: Int64, known: Bool = false, served: Bool = false)
        -> ConnectionRoom.Guest
    {
        .init(address: address, idleSince: idleSince, state: served ? .served : known ? .idle : .arriving)
    }

    @Test func whoHasShownNothingAndWaitsLongestGivesWay() {
        let three = [guest("a", 5, known: true), guest("b", 9), guest("c", 7)]
        #expect(room.welcome(from: "d", three) == .free)
        #expect(room.welcome(from: "d", three + [guest("e", 8)]) == .insteadOf(2))
        let known = [2, 1, 3, 4].map { guest("\($0)", $0, known: true) }
        #expect(room.welcome(from: "d", known) == .insteadOf(1))
    }

    @Test func idleConnectionsGiveWayToThoseThatAreArriving() {
        let mostlyIdle = [2, 1, 3].map { guest("\($0)", $0, known: true) } + [guest("e", 0)]
        #expect(room.welcome(from: "d", mostlyIdle) == .insteadOf(1))
        let phones = ConnectionRoom(connectionsMax: 4, perAddressMax: 3, protectsIdle: false)
        let oneIdle = [guest("a", 1), guest("b", 2), guest("c", 9, known: true), guest("e", 3)]
        #expect(phones.welcome(from: "d", oneIdle) == .insteadOf(2))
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
        #expect(room.welcome(from: "d", served.dropLast() + [guest("e", 9)]) == .insteadOf(3))
    }
}
