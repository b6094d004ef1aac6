import Testing

@testable import Wire

@Suite struct CoderTests {
    /// The sizes lie around that of the buffer on the stack.
    @Test(arguments: [0, 1_024, 1_025, 1_027, 2_000], 1_016...1_021)
    func theBytesDoNotDependOnTheEstimate(capacity: Int, count: Int) {
        let value = [UInt8](repeating: 7, count: count)
        let bytes = Coder.encode(capacity: capacity) { coder in
            coder.write(UInt16(0x0102))
            coder.nested { $0.writeBytes(value) }
        }
        let lengths = [count + 2, count].flatMap { [UInt8($0 >> 8), UInt8($0 & 0xff)] }
        #expect(bytes == [1, 2] + lengths + value)
    }

    @Test func nothingIsReadAfterTheFirstProblem() {
        var flag = false
        var number: UInt8 = 0
        let problem = Coder.problem(decoding: [0, 1, 2, 9]) { coder in
            coder.nested { $0.field(&flag) }
            coder.field(&number)
        }
        #expect(problem == .outOfRange)
        #expect(number == 0)
    }

    @Test func aFalseCountReservesNoMemory() {
        var numbers: [UInt64] = []
        let problem = Coder.problem(decoding: [255, 255, 0]) { coder in
            coder.list(&numbers, limit: .max, smallest: 8, blank: 0) { $1.field(&$0) }
        }
        #expect(problem == .short)
        #expect(numbers.capacity == 0)
    }

    @Test func scaledNumbersComeBackAndLongerOnesAreRefused() {
        func read(_ bytes: [UInt8]) -> UInt64? {
            var value: UInt64 = 0
            return Coder.decode(bytes) { $0.scaled(&value) } ? value : nil
        }
        for value: UInt64 in [0, 1, 127, 128, 16_383, 16_384, 1 << 62, .max] {
            var copy = value
            let bytes = Coder.encode { $0.scaled(&copy) }
            #expect(read(bytes) == value)
        }
        for bytes in [[], [0x80], [UInt8](repeating: 0xff, count: 11), [UInt8](repeating: 0xff, count: 9) + [2]] {
            #expect(read(bytes) == nil)
        }
    }
}
