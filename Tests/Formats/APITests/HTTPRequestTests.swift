import LiveActivity
import Testing

@testable import CarillonAPI

/// The parts of a request that are read byte by byte.
@Suite struct HTTPRequestTests {
    @Test func aPathIsSplitAtItsSlashes() {
        #expect(HTTPTarget("/")?.path == [""])
        #expect(HTTPTarget("/a//ü+%2F/?b/c")?.path == ["a", "", "ü+/", ""])
        #expect(HTTPTarget("http://host/a?")?.path == ["a"])
        #expect(HTTPTarget("/ü?a=b+?&c")?.query.map(\.value) == ["b ?", ""])
        for target in ["", "?/", "a/b", "/%2", "/%FF", "http://host"] { #expect(HTTPTarget(target) == nil) }
    }

    @Test func aHeaderFieldCanBeReplacedAndRemoved() {
        var fields = HTTPFields(["origin": "a", "prefer": "b"])
        fields["prefer"] = "c"
        #expect(fields["origin"] == "a" && fields["prefer"] == "c")
        fields["prefer"] = nil
        #expect(fields["origin"] == "a" && fields["prefer"] == nil)
    }

    @Test(arguments: [Int64.min, -1, 0, 10, Int64.max])
    func aHeaderBeginsWithItsCommandAndNumber(number: Int64) {
        #expect(APIRequest.beginHeader("put", sequence: number).text == #"{"command":"put","seq":\#(number)"#)
    }
}
