import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import CarillonRandomness
import LiveActivity
import Testing

@testable import CarillonActivityTypes

/// A day of virtual time with crashes, handoffs, lost responses and dismissals at random points.
@Suite struct RenewalPropertyTests {
    private struct Phone {
        var generation: UInt16 = 0
        var startedAt: WallTime = 0
        var hasToken: Bool = false
        var isDismissed: Bool = false
    }

    private struct Flight {
        static let users: [String] = ["a", "b", "c", "d", "e", "f"]

        var stadium: Stadium
        var random: SplitMix64
        var phones: [String: Phone] = [:]
        /// The tokens of replaced cards that have not been ended yet.
        var duplicates: Set<String> = []

        var now: WallTime { stadium.driver.now.wall }

        mutating func disturb() {
            let isCritical: Bool = stadium.inLanes.contains { $0.item.event != .update }
            switch random.below(isCritical ? 6 : 600) {
            case 0:
                stadium.inLanes.removeAll { $0.item.event == .end }
                stadium.crash()
            case 1: stadium.handOff()
            case 2: stadium.respond(.unknown, count: 1)
            case 3: stadium.respond(.stale, count: 2)
            default: stadium.respond()
            }
        }

        mutating func receive() {
            let pushes: [Stadium.Push] = stadium.arrived
            stadium.arrived = []
            for push in pushes {
                if push.item.event == .end {
                    #expect(!phones.contains { "\($0.key)\($0.value.generation)" == push.address })
                    duplicates.remove(push.address)
                }
                guard push.item.event == .start else { continue }
                let (user, old) = (push.address, phones[push.address] ?? Phone())
                #expect(push.generation == old.generation + 1 && !old.isDismissed)
                #expect(push.isSilentStart == (push.generation > 1))
                let hasToken: Bool = push.has(#""channel":false"#)
                phones[user] = Phone(generation: push.generation, startedAt: now, hasToken: hasToken)
                if old.hasToken { duplicates.insert("\(user)\(old.generation)") }
                if hasToken { stadium.report(user, push.generation) }
                if old.hasToken { stadium.report(user, old.generation, end: .dismissed) }
            }
        }

        mutating func step(_ number: Int) {
            if random.below(20) == 0 { stadium.publish(Stadium.event("\(number)")) }
            stadium.wait(300_000)
            for round in 0..<4 {
                if round < 2 { disturb() } else { stadium.respond() }
                receive()
            }
            for phone in phones.values where !phone.isDismissed { #expect(now - phone.startedAt < 8 * Stadium.hour) }
            let user: String = Self.users[Int(random.below(4))]
            guard random.below(100) == 0, let phone = phones[user] else { return }
            stadium.report(user, phone.generation, end: .dismissed, hasToken: phone.hasToken)
            phones[user]?.isDismissed = true
        }
    }

    @Test(arguments: 1...8) func everyPhoneKeepsOneQuietlyRenewedCard(seed: Int) {
        let fans = Flight.users.enumerated().map { Stadium.fan($1, os: $0 % 2 == 0 ? "17.2" : "18.2") }
        var flight = Flight(
            stadium: Stadium(renewAfter: Stadium.renewalAge, fans: fans), random: SplitMix64(seed: UInt64(seed)))
        for user in Flight.users { flight.stadium.listCards(of: user, []) }
        for start in seed % 3 > 0 ? [Stadium.start()] : Flight.users.map({ Stadium.start($0, user: $0) }) {
            flight.stadium.deliver(start)
        }
        for number in 0..<300 { flight.step(number) }
        flight.stadium.run()
        flight.receive()
        #expect(flight.duplicates.isEmpty)
        #expect(flight.phones.count == 6 && flight.phones.values.allSatisfy { $0.isDismissed || $0.generation >= 4 })
        flight.stadium.deliver(Stadium.event("end", .end))
        flight.stadium.crash()
        flight.stadium.run(after: 8 * Stadium.hour)
        #expect(flight.stadium.starts.isEmpty)
    }
}
