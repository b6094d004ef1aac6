import CarillonRandomness
import Testing

@testable import CarillonAPNs

@Suite struct ResponseBodyTests {
    @Test func readsReasonAndTimestamp() {
        let gone = ResponseBody.reason(in: Array(#"{"reason":"Unregistered","timestamp":1789999000123}"#.utf8))
        #expect(gone.reason == "Unregistered")
        #expect(gone.timestampMilliseconds == 1_789_999_000_123)
        let spaced = ResponseBody.reason(
            in: Array(" {\n\"extra\" : [1,{\"a\":null}] , \"reason\" : \"Bad\\/X\" } ".utf8))
        #expect(spaced.reason == "Bad/X")
        #expect(spaced.timestampMilliseconds == nil)
    }

    @Test(arguments: [
        "", "Maximum active streams violated for this endpoint.", "{", "[]", "{}", "null", #"{"reason":7}"#,
        #"{"reason":"cut"#, #"{"timestamp":99999999999999999999}"#, #"{"timestamp":1.5}"#,
        "{\"reason\":\"\\uZZZZ\"}",
    ])
    func textThatIsNoErrorBodyGivesNothing(text: String) {
        let found = ResponseBody.reason(in: Array(text.utf8))
        #expect(found.reason == nil)
        #expect(found.timestampMilliseconds == nil)
    }

    @Test func readsPolicies() {
        let apple = #"{"message-storage-policy":1,"push-type":"LiveActivity"}"#
        #expect(ResponseBody.storagePolicy(in: Array(apple.utf8)) == 1)
        #expect(ResponseBody.storagePolicy(in: Array("{\"message-storage-policy\":1".utf8)) == nil)
        #expect(ResponseBody.storagePolicy(in: Array("{}".utf8)) == nil)
    }

    @Test func readsLists() {
        #expect(ResponseBody.channels(in: []) == [])
        #expect(ResponseBody.channels(in: Array(#"{"channels":[]}"#.utf8)) == [])
        let two = #"{"channels":["dHN0LXNyY2gtY2hubA==","a\/b+c="]}"#
        #expect(ResponseBody.channels(in: Array(two.utf8)) == ["dHN0LXNyY2gtY2hubA==", "a/b+c="])
        for broken in [#"{"channels":["a""#, #"{"channels":["a"]"#, #"{"channels":[1]}"#, #"{"other":1}"#, "x"] {
            #expect(ResponseBody.channels(in: Array(broken.utf8)) == nil)
        }
    }

    @Test(arguments: ["", #","detail":"cut"#, "} trailing", #","timestamp":"1"}"#])
    func keepsTheReasonOfAMalformedBody(rest: String) {
        let found = ResponseBody.reason(in: Array((#"{"reason":"Unregistered""# + rest).utf8))
        #expect(found.reason == "Unregistered")
        #expect(found.timestampMilliseconds == nil)
    }

    @Test func readsTenThousandChannels() {
        let list = Array(repeating: #""dHN0LXNyY2gtY2hubA==""#, count: 10_000).joined(separator: ",")
        #expect(ResponseBody.channels(in: Array(#"{"channels":[\#(list)]}"#.utf8))?.count == 10_000)
    }

    @Test func deepNestingIsRefused() {
        let deep = "{\"a\":" + String(repeating: "[", count: 100_000)
        #expect(ResponseBody.channels(in: Array(deep.utf8)) == nil)
    }

    @Test func garbageNeverTraps() {
        var random = SplitMix64(seed: 11)
        let seeds = [
            #"{"channels":["dHN0LXNyY2gtY2hubA==","YWJj"],"x":{"y":[1,2,null,true]}}"#,
            #"{"reason":"Unreg\u0041istered\n","timestamp":-1789999000123}"#,
        ].map { Array($0.utf8) }
        for round in 0..<4000 {
            var bytes = seeds[round % 2]
            for _ in 0..<(1 + Int(random.next() % 6)) where !bytes.isEmpty {
                let place = Int(random.next() % UInt64(bytes.count))
                switch random.next() % 3 {
                case 0: bytes[place] = UInt8(truncatingIfNeeded: random.next())
                case 1: bytes.remove(at: place)
                default: bytes.removeLast(min(bytes.count, place))
                }
            }
            _ = ResponseBody.reason(in: bytes)
            _ = ResponseBody.channels(in: bytes)
            _ = ResponseBody.storagePolicy(in: bytes)
        }
    }
}
