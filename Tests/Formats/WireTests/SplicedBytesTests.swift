import Testing
import Wire

/// Spliced bytes read like the array that they were made of.
@Suite struct SplicedBytesTests {
    @Test(arguments: [0..<0, 0..<9, 7..<170, 100..<2_000, 0..<2_000])
    func borrowingChangesNoByte(run: Range<Int>) throws {
        let bytes = (0..<2_000).map { UInt8(truncatingIfNeeded: $0 * 7 + $0 / 256) }
        let (whole, lender) = (SplicedBytes(bytes), [1, 2, 3] + Array(bytes[run]) + [4])
        let spliced = try #require(whole.borrowing(3..<3 + run.count, of: lender, at: run.lowerBound))
        #expect(spliced.array == bytes && spliced.count == bytes.count && Set([whole, spliced]).count == 1)
        #expect(spliced.borrows(from: lender) && !spliced.borrows(from: lender.map { $0 }))
        let again = try #require(spliced.borrowing(5..<50, of: bytes, at: 5))
        #expect(again == whole && !again.borrows(from: lender))
    }

    @Test func otherBytesAreNotBorrowed() {
        let bytes = SplicedBytes([1, 2, 3])
        #expect(bytes.borrowing(0..<2, of: [2, 4], at: 1) == nil && bytes.borrowing(0..<2, of: [3, 4], at: 2) == nil)
        #expect(bytes.borrowing(0..<1, of: [UInt8](repeating: 1, count: 70_000), at: 0) == nil)
    }
}
