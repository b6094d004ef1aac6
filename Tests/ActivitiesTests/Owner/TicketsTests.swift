import Testing

@testable import CarillonActivityTypes
@testable import CarillonKeys

@Suite struct TicketsTests {
    @Test func aKeyOutlivesTheWrapOfTheSerial() {
        func ticket(_ serial: UInt64) -> UInt64 { serial << 32 | 7 }
        var tickets = Tickets(first: ticket(0xffff_fffe))
        tickets.renew(ticket(0x1_0000_0002))
        #expect(tickets.all.allSatisfy(tickets.covers))
        #expect(!tickets.covers(ticket(0xffff_fffd)) && !tickets.covers(ticket(3)))
    }
}
