import LiveActivity
import Testing

@Suite struct WholeNumberTests {
    @Test(
        arguments: [
            ("600", 600), ("600.0", 600), ("-5.00", -5), ("0.0", 0), ("-0.0", 0), ("1.8E12", 1_800_000_000_000),
            ("1.8e+12", 1_800_000_000_000), ("1500e-2", 15), ("9223372036854775807", .max),
            ("9007199254740991.0", 9_007_199_254_740_991),
        ] as [(String, Int64)])
    func everySpellingIsRead(text: String, value: Int64) {
        #expect(Int64.wholeNumber(text) == value)
    }

    @Test(arguments: [
        "", ".", "e", "600.5", "1e-3", "1.00000000000000000001", "9007199254740993.0", "1.7e18", "1e999", "0x10", "nan",
        "1,0", "1.0.0", "1e1e1", "true",
    ])
    func nothingIsRounded(text: String) {
        #expect(Int64.wholeNumber(text) == nil)
    }

    @Test func theTypeLimitsTheValue() {
        #expect(UInt8.wholeNumber("256.0") == nil && UInt8.wholeNumber("-1.0") == nil)
    }
}
