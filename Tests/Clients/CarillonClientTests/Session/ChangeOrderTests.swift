import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonClient

/// Changes that conflict reach the node in the order in which they were handed over.
@Suite struct ChangeOrderTests {
    private var driver = SessionDriver()
    private let ride: Target

    init() throws {
        ride = try #require(Target(app: "cricket", kind: .activity, name: "ride"))
        driver.open()
    }

    private mutating func ask(_ make: (Int64) -> ProducerMessage) -> Int64 {
        let sequence = driver.session.nextRequest
        driver.session.request(waiter: UInt64(sequence), deadline: driver.now + 10_000, make)
        driver.session.pump(now: driver.now)
        return sequence
    }

    private mutating func register(_ hex: String, isRemoval: Bool = false) throws -> Int64 {
        let (token, ride) = (try #require(PushToken(hex)), ride)
        return ask {
            let registration = Registration(sequence: $0, target: ride, token: token)
            return isRemoval ? .unregister(registration) : .register(registration)
        }
    }

    private mutating func forget(_ target: Target) -> Int64 { ask { .forget(Forget(sequence: $0, target: target)) } }

    private mutating func confirm(_ sequence: Int64) {
        driver.receive(.registered(Registered(sequence: sequence, instance: 1, tokens: 0, changed: true)))
    }

    /// The numbers of the events and changes that were sent since the last call.
    private mutating func sent() -> [Int64] {
        defer { driver.effects.removeAll { if case .send = $0 { true } else { false } } }
        return driver.effects.compactMap { effect in
            guard case .send(let message) = effect else { return nil }
            if case .hello = message { return nil }
            return message.sequence
        }
    }

    @Test mutating func anUnregisterWaitsForTheParkedRegisterOfItsTokenOnly() throws {
        let first = try register("aa")
        driver.nack(.shardMoves, first, retry: 100)
        let removal = try register("aa", isRemoval: true)
        let others = [try register("bb"), try register("cc")]
        #expect(sent() == [first] + others)
        driver.pass(100)
        #expect(sent() == [first])
        confirm(first)
        #expect(sent() == [removal])
    }

    @Test(arguments: Registration.TokenKind.allCases)
    mutating func aNewTokenWaitsForTheParkedRegisterOfItsDeviceOnly(kind: Registration.TokenKind) throws {
        var numbers: [Int64] = []
        for (hex, device) in [("aa", "phone"), ("bb", "phone"), ("cc", "pad")] {
            let (token, ride) = (try #require(PushToken(hex)), ride)
            var registration =
                switch kind {
                case .update: Registration(target: ride, token: token, device: device)
                case .start: Registration(app: "cricket", startToken: token, attributesType: "Ride", device: device)
                case .ordinary: Registration(app: "cricket", ordinaryToken: token, device: device)
                }
            registration.sequence = driver.session.nextRequest
            numbers.append(ask { _ in .register(registration) })
            if numbers.count == 1 { driver.nack(.shardMoves, numbers[0], retry: 100) }
        }
        #expect(sent() == [numbers[0], numbers[2]])
        driver.pass(100)
        #expect(sent() == [numbers[0]])
        confirm(numbers[0])
        #expect(sent() == [numbers[1]])
    }

    @Test mutating func aForgetKeepsItsPlaceAmongRegistrations() throws {
        let before = try register("aa")
        let forget = forget(ride)
        let after = try register("bb")
        #expect(sent() == [before])
        confirm(before)
        #expect(sent() == [forget])
        confirm(forget)
        #expect(sent() == [after])
    }

    @Test mutating func aParkedForgetHoldsUpTheEventsOfItsKeyOnly() throws {
        let forget = forget(try event(1).target)
        driver.nack(.shardMoves, forget, retry: 100)
        driver.submit(try event(1), tag: 1)
        driver.submit(try event(2, name: "other"), tag: 2)
        driver.ack(1)
        #expect(sent() == [forget, 1] && driver.results() == ["2"])
        driver.pass(100)
        #expect(sent() == [forget])
        confirm(forget)
        #expect(sent() == [2])
    }

    @Test mutating func eventsAndForgetsTakeTurnsWhateverInstanceTheyName() throws {
        let name = Target(key: try event(1).target.key(newest: 3))
        driver.session.submit(Submission(publish: try event(1), ticket: .tag(1), deadline: driver.now + 10_000))
        let first = forget(name)
        driver.submit(try event(2), tag: 2)
        let second = forget(name)
        #expect(sent() == [1])
        driver.ack(1)
        #expect(sent() == [first])
        confirm(first)
        #expect(sent() == [2])
        driver.ack(2)
        #expect(sent() == [second])
        confirm(second)
        #expect(driver.session.isIdle)
    }

    @Test mutating func anEventWithTwoKeysIsNotOvertakenOnTheOther() throws {
        var both = try event(1)
        both.activity = ride
        let first = forget(ride)
        driver.submit(both, tag: 1)
        driver.submit(try event(2), tag: 2)
        let second = forget(both.target)
        #expect(sent() == [first])
        confirm(first)
        #expect(sent() == [1, 2])
        driver.ack(1)
        driver.ack(2)
        #expect(sent() == [second] && driver.results() == ["1", "2"])
    }

    @Test(arguments: [false, true]) mutating func anEventBehindAForgetGetsItsResult(isClosed: Bool) throws {
        let forget = forget(try event(1).target)
        driver.submit(try event(1), tag: 1)
        if isClosed { driver.session.close(by: driver.now) }
        driver.pass(isClosed ? 0 : 10_000)
        #expect(sent() == [forget] && driver.results() == [isClosed ? "1 client-closed" : "1 no-answer"])
    }
}
