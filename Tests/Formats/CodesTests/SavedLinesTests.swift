import Codes
import Testing

/// Lines from a stream are those of the whole text, wherever its pieces end.
@Suite struct SavedLinesTests {
    private func lines(_ text: String, piece: Int, bytesMax: Int = 100) throws -> [SavedLines.Line] {
        var rest = Array(text.utf8)[...]
        var reader = SavedLines(bytesMax: bytesMax) {
            defer { rest = rest.dropFirst(piece) }
            return Array(rest.prefix(piece))
        }
        var lines: [SavedLines.Line] = []
        while let line = try reader.next() { lines.append(line) }
        return lines
    }

    @Test(
        arguments: [
            "", "a", "a\n\nb\n", "\r\na\r\r\nb\r\rc\r", " \t\n a \n\r", "\u{FEFF}\u{FEFF}a\nb", "\u{FEFF} \na",
            "a\r\r",
        ], [1, 2, 100])
    func theyAreThoseOfSavedText(text: String, piece: Int) throws {
        var expected = SavedText(text.utf8).bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        if expected.last == [] { expected.removeLast() }
        let found = try lines(text, piece: piece)
        #expect(found.map(\.number) == expected.indices.map { $0 + 1 })
        #expect(found.map(\.bytes) == expected.map { Array($0) })
    }

    @Test(arguments: [1, 100]) func aLongLineIsCutButNotSkipped(piece: Int) throws {
        let found = try lines("abcdefgh\n      x\n  \n\u{FEFF}y", piece: piece, bytesMax: 4)
        #expect(
            found.map { [$0.number, $0.bytes.count, $0.size] } == [[1, 4, 8], [2, 4, 7], [3, 2, 2], [4, 1, 1]])
        #expect(found.map(\.isBlank) == [false, false, true, false])
    }

    @Test func aLineIsReturnedBeforeTheRestIsRead() throws {
        var reads = 0
        var reader = SavedLines(bytesMax: 100) {
            reads += 1
            return Array("a\n".utf8)
        }
        #expect(try reader.next()?.number == 1 && reader.next()?.number == 2)
        #expect(reads == 2)
    }
}
