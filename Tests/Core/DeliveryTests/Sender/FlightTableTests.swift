import CarillonClockLiterals
import CarillonPrimitives
import CarillonRandomness
import Testing

@testable import CarillonDelivery

@Suite struct FlightTableTests {
    private func flight(_ started: BootTime, send: UInt64 = 1) -> FlightTable.Flight {
        FlightTable.Flight(
            send: SendID(rawValue: send), operation: .device,
            link: LinkID(route: 0, connection: ConnectionID(rawValue: 1)), departure: Departure(),
            departedAt: started)
    }

    @Test func findsEachOverdueFlightOnceAndInOrder() {
        var table = FlightTable()
        let first = table.insert(flight(10))
        let second = table.insert(flight(20))
        let third = table.insert(flight(30))
        #expect(table.oldestDeparture == 10)
        #expect(table.expire(departedBy: 9) == nil)
        #expect(table.expire(departedBy: 25)?.id == first)
        #expect(table.remove(second)?.departedAt == 20)
        #expect(table.expire(departedBy: 25) == nil)
        #expect(table.remove(first)?.isCancelled == true)
        #expect(table.remove(first) == nil)
        #expect(table.expire(departedBy: 99)?.id == third)
        #expect(table.oldestDeparture == nil)
        #expect(table.count == 1)
    }

    @Test func oldIDsNeverMatchNewFlights() {
        var table = FlightTable()
        let old = table.insert(flight(1))
        _ = table.remove(old)
        let new = table.insert(flight(2))
        #expect(old != new)
        #expect(table.remove(old) == nil)
        #expect(table.remove(FlightID(rawValue: .max)) == nil)
        #expect(table.remove(new) != nil)
    }

    @Test func trimmingKeepsOpenFlightsAndReusesNoID() {
        var table = FlightTable()
        let old = (0..<2_000).map { table.insert(flight(BootTime(milliseconds: $0))) }
        for id in old {
            #expect(table.remove(id) != nil)
            table.trim()
        }
        #expect(Set(old).isDisjoint(with: (0..<2_000).map { table.insert(flight(BootTime(milliseconds: $0))) }))
    }

    @Test func agreesWithAPlainModel() {
        var random = SplitMix64(seed: 5)
        var table = FlightTable()
        var model: [(id: FlightID, started: BootTime)] = []
        for time in (0..<5000).map(BootTime.init(milliseconds:)) {
            switch random.next() % 4 {
            case 0, 1: model.append((table.insert(flight(time)), time))
            case 2:
                guard !model.isEmpty else { continue }
                let index = Int(random.next() % UInt64(model.count))
                #expect(table.remove(model.remove(at: index).id) != nil)
            default:
                guard let front = model.first, random.next() % 8 == 0 else { continue }
                #expect(table.expire(departedBy: front.started)?.id == front.id)
                #expect(table.remove(front.id)?.isCancelled == true)
                model.removeFirst()
            }
            #expect(table.count == model.count)
            #expect(table.oldestDeparture == model.first?.started)
        }
    }
}
