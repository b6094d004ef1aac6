import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonDelivery

/// A race among addresses with a name each, and what it wants done.
private struct Course {
    var race: AddressRace<String>
    var now = moment(5_000)
    var mayOpenBeside = true

    init(_ addresses: String...) { race = AddressRace(addresses) }

    mutating func steps(after milliseconds: Int64 = 0) -> [AddressRace<String>.Step] {
        now = now.advanced(byMilliseconds: milliseconds)
        var steps: [AddressRace<String>.Step] = []
        while let step = race.step(now: now, mayOpenBeside: mayOpenBeside) { steps.append(step) }
        return steps
    }
}

@Suite struct AddressRaceTests {
    @Test func theNextIsTriedBesideOneThatSaysNothing() {
        var course = Course("a", "b")
        #expect(course.steps() == [.open("a")])
        #expect(course.race.nextDeadline == 5_250)
        #expect(course.steps(after: 249) == [])
        #expect(course.steps(after: 1) == [.open("b")])
        #expect(course.race.nextDeadline == nil)
        #expect(course.race.overtaken(by: "b") == ["a"])
        #expect(course.race.overtaken(by: "a") == [], "the one that began later had no time")
    }

    @Test func neverMoreThanTwoAreUnderWay() {
        var course = Course("a", "b", "c", "d")
        var open: Set<String> = []
        var order: [String] = []
        for _ in 0..<100 {
            for step in course.steps(after: 50) {
                switch step {
                case .open(let address):
                    open.insert(address)
                    order.append(address)
                case .drop(let address): open.remove(address)
                }
                #expect(open.count <= 2)
            }
        }
        #expect(order == ["a", "b", "c", "d"], "each once")
        #expect(open == ["c", "d"], "the last two have the rest of the time")
        #expect(!course.race.isLost)
    }

    @Test func anAddressThatRefusesIsFollowedAtOnce() {
        var course = Course("a", "b")
        #expect(course.steps() == [.open("a")])
        course.race.failed("a", isHeard: false)
        #expect(course.race.nextDeadline == 0)
        #expect(course.steps() == [.open("b")])
        course.race.failed("b", isHeard: false)
        #expect(course.race.isLost)
    }

    /// Handshakes that come to nothing, one address after the other, would look like an attack.
    @Test func aFailedHandshakeEndsTheAttemptWithWhatIsUnderWay() {
        var course = Course("a", "b", "c")
        #expect(course.steps() == [.open("a")])
        #expect(course.steps(after: 250) == [.open("b")])
        course.race.failed("a", isHeard: true)
        #expect(course.steps(after: 10_000) == [] && !course.race.isLost)
        course.race.failed("b", isHeard: false)
        #expect(course.race.isLost)
    }

    /// Far away even a good handshake takes longer than the moment after which silence is suspicious.
    @Test func whoRespondsHasMoreTime() {
        var course = Course("a", "b")
        #expect(course.steps() == [.open("a")])
        course.race.noteReceived("a")
        #expect(course.steps(after: 999) == [])
        #expect(course.steps(after: 1) == [.open("b")])
    }

    @Test func nothingIsOpenedBesideWhatCannotBeAfforded() {
        var course = Course("a", "b")
        course.mayOpenBeside = false
        #expect(course.steps() == [.open("a")], "the first is paid for")
        #expect(course.steps(after: 1_000) == [])
        #expect(course.race.nextDeadline == 6_250, "asked again later, not all the time")
        course.race.failed("a", isHeard: false)
        #expect(course.steps(after: 250) == [.open("b")])
    }
}

@Suite struct AddressBookTests {
    private var book = AddressBook<String>()

    /// Addresses with a colon are of another family.
    private func order(_ addresses: [String], at time: Int64 = 0) -> [String] {
        book.order(addresses, now: moment(time)) { $0.contains(":") ? 10 : 2 }
    }

    @Test func theNameServerDecidesWhileNothingIsKnown() {
        #expect(order(["c", "a", "b", "a"]) == ["c", "a", "b"])
        #expect(order(["1:", "2:", "3:", "a", "b"]) == ["1:", "a", "2:", "b", "3:"])
    }

    @Test mutating func theOneThatServedLastGoesFirstAndThoseThatFailedLast() {
        book.failed("a", now: moment(1))
        book.served("c")
        #expect(order(["a", "b", "c", "d"], at: 2) == ["c", "b", "d", "a"])
        book.failed("b", now: moment(3))
        #expect(order(["b", "a", "c", "d"], at: 4) == ["c", "d", "a", "b"], "the latest failure last")
        #expect(order(["b", "new"], at: 4) == ["new", "b"], "only what the name server says now")
        #expect(order(["a", "b", "c", "d"], at: 700_000) == ["c", "a", "b", "d"], "forgotten after a while")
    }

    /// When the way is cut everything fails; then it must not be the dead ones that are tried when it is free again.
    @Test mutating func anOutageDoesNotSpeakAgainstTheOneThatServed() {
        book.served("b")
        for time in 1...20 as ClosedRange<Int64> { book.failed(time % 2 == 0 ? "a" : "b", now: moment(time)) }
        #expect(order(["a", "b"], at: 21) == ["b", "a"])
        book.noteNotServing("b", now: moment(22))
        #expect(order(["a", "b"], at: 23) == ["a", "b"], "it answered, and was of no use")
    }
}
