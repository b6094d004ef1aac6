import CarillonAPI
import Testing

@Suite struct BodyLengthTests {
    @Test(
        arguments: [
            (nil, nil, BodyLength?.some(.bytes(0))), ("0", nil, .bytes(0)), ("0017", nil, .bytes(17)),
            (nil, "chunked", .untold),
            // A proxy before us could see another end of these than we do.
            ("5", "chunked", nil), ("-9223372036854775808", "chunked", nil),
            ("-1", nil, nil), ("+1", nil, nil), ("1, 1", nil, nil), ("", nil, nil), ("0x10", nil, nil),
            ("9223372036854775807", nil, nil), ("99999999999999999999999", nil, nil),
        ] as [(String?, String?, BodyLength?)])
    func onlyALengthIsOne(length: String?, encoding: String?, expected: BodyLength?) {
        #expect(BodyLength(contentLength: length, transferEncoding: encoding) == expected)
    }
}
