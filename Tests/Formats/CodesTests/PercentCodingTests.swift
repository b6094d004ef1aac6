import Codes
import Testing

@Suite struct PercentCodingTests {
    @Test func everyByteComesBack() {
        let bytes = [UInt8](0...255)
        #expect(PercentCoding.encode(Array("a-1/ä\n".utf8)) == "a-1%2F%C3%A4%0A")
        #expect(PercentCoding.decode(Array(PercentCoding.encode(bytes).utf8)) == bytes)
    }

    @Test func aPlusIsASpaceOnlyOnRequest() {
        #expect(PercentCoding.decode(Array("+%2b".utf8)) == Array("++".utf8))
        #expect(PercentCoding.decode(Array("+%2b".utf8), plusIsSpace: true) == Array(" +".utf8))
    }

    @Test(arguments: ["%", "%2", "%g0", "%+1"]) func aBrokenEscapeIsRefused(text: String) {
        #expect(PercentCoding.decode(Array(text.utf8)) == nil)
    }
}
