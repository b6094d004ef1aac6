import CarillonAPI
import Codes
import Testing

@testable import CarillonWeb

/// Compressed bodies, and bodies saved on Windows.
@Suite struct RequestBodyTests {
    private let plain: [UInt8] = Array(repeating: UInt8(ascii: "{"), count: 1000)
    private let gzip: [UInt8] = [
        31, 139, 8, 0, 0, 0, 0, 0, 2, 3, 171, 174, 30, 5, 163, 96, 20, 12, 119, 0, 0, 170, 177, 125, 23, 232, 3, 0, 0,
    ]
    private let deflate: [UInt8] = [120, 156, 171, 174, 30, 5, 163, 96, 20, 12, 119, 0, 0, 149, 137, 224, 136]

    private func decode(_ body: [UInt8], _ encoding: String = "", bytesMax: Int = 1000) throws -> [UInt8] {
        let request = HTTPRequest(method: "POST", target: "/", header: ["content-encoding": encoding], body: body)
        return try RequestBody.decode(request, bytesMax: bytesMax)
    }

    @Test func compressedBodiesAreExpanded() throws {
        for (body, encoding) in [(gzip, "GZIP"), (gzip, ""), (deflate, "deflate"), (plain, "gzip"), (plain, "UTF-8")] {
            #expect(try decode(body, encoding) == plain)
        }
        #expect(try decode(gzip + gzip, bytesMax: 2000) == plain + plain)
    }

    @Test func oversizedAndDamagedBodiesAreRefused() {
        func code(_ body: [UInt8], _ encoding: String = "gzip", bytesMax: Int = 1000) -> Code? {
            #expect(throws: Fault.self) { try decode(body, encoding, bytesMax: bytesMax) }?.code
        }
        #expect(code(gzip, bytesMax: 999) == .bodyTooLong && code(gzip + gzip) == .bodyTooLong)
        for count in 1..<gzip.count { #expect(code(Array(gzip.prefix(count))) == .malformed) }
        #expect(code(gzip + [1, 2, 3]) == .malformed)
        #expect(code(plain, "zstd") == .unsupportedEncoding)
    }

    @Test func windowsEncodingsBecomeUTF8() throws {
        let text = #"{"a":"Müller ⚽"}"#
        let little: [UInt8] = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        for body in [Array("\u{FEFF}\(text)".utf8), [0xFF, 0xFE] + little] {
            #expect(try decode(body) == Array(text.utf8))
        }
        #expect(try decode(Array("{\r\n}".utf8)) == Array("{\r\n}".utf8))
    }

    @Test(arguments: [[0x7B, 0, 0x7D, 0], [0, 0x7B, 0, 0x7D]] as [[UInt8]])
    func utf16WithoutAMarkMustBeDeclared(body: [UInt8]) throws {
        let request = HTTPRequest(method: "POST", target: "/", body: body)
        for type in ["application/json; charset=utf-16", "application/json;charset=\"UTF-16\""] {
            #expect(try RequestBody.decode(request, bytesMax: 100, contentType: type) == Array("{}".utf8))
        }
        let fault = #expect(throws: Fault.self) { try decode(body) }
        #expect(fault?.detail.contains("charset=utf-16") == true)
    }
}
