import Codes
import Testing

@Suite struct HexTests {
    @Test func everyByteComesBack() {
        let bytes = [UInt8](0...255)
        #expect(Hex.encode([0, 0x0A, 0xF1]) == "000af1")
        #expect(Hex.decode(Hex.encode(bytes)) == bytes)
        #expect(Hex.decode(Hex.encode(bytes).uppercased()) == bytes)
    }

    @Test(arguments: ["a", "+1", "0g", "0a ", "０１"]) func otherTextIsRefused(text: String) {
        #expect(Hex.decode(text) == nil)
    }
}
