import CarillonRandomness
import Codes
import Testing
import Wire

/// However a file of devices is damaged, each record is read, refused or reported as unread.
@Suite struct RecordSplitterPropertyTests {
    private static let count = 30
    private static let layouts: [(open: String, separator: String, close: String)] = [
        ("[", ",", "]"), ("[\n", ",\n", "\n]\n"), ("", "\n", "\n"), ("", "\r\n", ""),
    ]

    private func file(_ layout: Int) -> [UInt8] {
        let (open, separator, close) = Self.layouts[layout]
        let items = (1...Self.count).map { #"{"device":"d\#($0)","tokens":[{"kind":"start","token":"ab"}]}"# }
        return Array((open + items.joined(separator: separator) + close).utf8)
    }

    /// How many records became lines, and the number of the first unread one.
    private func split(_ bytes: [UInt8], chunk: Int) -> (lines: Int, unread: Int?) {
        var (splitter, rest, lines) = (RecordSplitter(), bytes[...], 0)
        while !rest.isEmpty {
            var piece = rest.prefix(chunk)
            rest = rest.dropFirst(chunk)
            while let batch = splitter.next(from: &piece, isLast: rest.isEmpty) { lines += batch.numbers.count }
        }
        return (lines, splitter.unread?.number)
    }

    @Test(arguments: 0..<2) func anArrayThatIsCutAnywhereIsReported(layout: Int) throws {
        let whole = file(layout)
        #expect(split(whole, chunk: 64) == (Self.count, nil))
        for length in 1...(try #require(whole.lastIndex(of: UInt8(ascii: "]")))) {
            let (lines, unread) = split(Array(whole.prefix(length)), chunk: 64)
            #expect(unread == lines + 1, "cut after \(length) bytes")
        }
    }

    @Test(arguments: 0..<4) func noRecordVanishesBehindADamagedOne(layout: Int) {
        var random = SplitMix64(seed: UInt64(layout))
        for round in 0..<2_000 {
            var bytes = file(layout)
            let place = 1 + Int(random.next() % UInt64(bytes.count - 1))
            let stray = Array(#""{}[]\,"#.utf8)[Int(random.next() % 7)]
            switch random.next() % 3 {
            case 0: bytes.insert(stray, at: place)
            case 1: bytes[place] = stray
            default: bytes.remove(at: place)
            }
            let (lines, unread) = split(bytes, chunk: 1 + Int(random.next() % 200))
            let text = String(decoding: bytes[max(0, place - 30)..<min(bytes.count, place + 30)], as: UTF8.self)
            #expect(unread != nil || lines >= Self.count, "round \(round): \(text)")
        }
    }
}
