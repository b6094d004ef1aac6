import Codes
import Foundation
import Testing

@Suite struct Base64Tests {
    @Test func agreesWithFoundation() {
        for count in 0...256 {
            let bytes: [UInt8] = (0..<count).map { UInt8(truncatingIfNeeded: $0 * 167 + count) }
            let text: String = Data(bytes).base64EncodedString()
            #expect(Base64.encode(bytes) == text)
            #expect(Base64.decode(text.utf8) == bytes)
            #expect(Base64.isValid(Array(text.utf8)))
            let urlSafe: String = text.replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
            #expect(Base64.encodeURLSafe(bytes) == urlSafe)
            #expect(Base64.decodeURLSafe(urlSafe.utf8) == bytes)
        }
    }

    @Test(arguments: ["A", "AA", "AAA", "AA=A", "====", "AA==AA==", "AA-_", "AAA\n"])
    func notPadded(_ text: String) {
        #expect(Base64.decode(text.utf8) == nil)
        #expect(!Base64.isValid(Array(text.utf8)))
    }

    @Test func urlSafe() {
        #expect(Base64.decodeURLSafe("-_8".utf8) == [0xFB, 0xFF])
        #expect(Base64.decodeURLSafe("-_8=".utf8) == nil)
        #expect(Base64.decodeURLSafe("+/8".utf8) == nil)
        #expect(Base64.decodeURLSafe("A".utf8) == nil)
    }
}
