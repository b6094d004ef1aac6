import Codes
import Testing

/// Files read the same however an editor saved them.
struct SavedTextTests {
    @Test(arguments: ["", "\u{FEFF}"], ["\n", "\r\n", "\r", "\r\r\n"])
    func encodingsAndLineEndingsGiveTheSameText(mark: String, ending: String) {
        let text: String = "\(mark)a = “é🔔”\(ending)\(ending)b\(ending)"
        let little: [UInt8] = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let big: [UInt8] = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        for bytes in [Array(text.utf8), [0xFF, 0xFE] + little, [0xFE, 0xFF] + big] {
            #expect(SavedText(bytes).string == "a = “é🔔”\n\nb\n")
        }
        #expect([little, big].allSatisfy { TextDecoder.lacksMark($0) == mark.isEmpty })
    }

    @Test func manyMarksAreDroppedInOnePass() {
        let marks = Array(repeatElement(TextDecoder.mark, count: 500_000).joined())
        #expect(TextDecoder.utf8(marks + [0x61]) == [0x61])
    }

    @Test func aPieceMayEndInsideACharacter() {
        let saved: [UInt8] = "\u{FEFF}é🔔".utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        var decoder = TextDecoder(start: saved)
        let pieces = saved.map { decoder.convert([$0]) }
        #expect(pieces.flatMap { $0 ?? [0] } == Array("\u{FEFF}é🔔".utf8))
        #expect(decoder.isComplete)
        let truncated = Array(saved.dropLast(2))
        #expect(TextDecoder.utf8(truncated) == truncated)
    }

    @Test func lookalikesAreNamedAndReplaced() {
        let text = SavedText("a\nb\u{A0}= 1\nc = “x”\u{200B}".utf8)
        #expect(
            text.lookalike()?.description
                == "line 2, column 2 has a non-breaking space (U+00A0); replace it with a normal space")
        #expect(text.lookalike(onLine: 1) == nil)
        #expect(text.lookalike(onLine: 3)?.column == 5)
        #expect(text.plain == "a\nb = 1\nc = \"x\"")
    }

    @Test func invalidBytesAreKeptAndLocated() {
        let text = SavedText([0x61, 0x0A, 0xE9])
        #expect(text.bytes == [0x61, 0x0A, 0xE9])
        #expect(text.firstInvalidLine == 2)
    }
}
