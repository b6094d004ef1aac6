/// A part of an array of less than 4 GiB, in half the room of an `ArraySlice`. Values compare by the bytes of the part.
struct SharedBytes: Hashable, Sendable {
    private let whole: [UInt8]
    private let start: UInt32
    private let end: UInt32

    init(_ part: Range<Int>, of whole: [UInt8]) {
        self.whole = whole
        (start, end) = (UInt32(clamping: part.lowerBound), UInt32(clamping: part.upperBound))
    }

    var slice: ArraySlice<UInt8> { whole[Int(start)..<Int(end)] }

    static func == (left: Self, right: Self) -> Bool { left.slice == right.slice }
    func hash(into hasher: inout Hasher) { hasher.combine(slice) }
}
