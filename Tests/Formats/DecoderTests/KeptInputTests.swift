import CarillonRandomness
import Foundation
import Testing

/// Every input that the fuzzer has kept goes through its decoder for ever, with some changes besides.
@Suite struct KeptInputTests {
    /// Inputs that lead far into a decoder, and those that once ended the program; one a line, in base64.
    /// Found/ is never thinned out, so it also holds whole requests, which are too long to be kept otherwise.
    private static func inputs(of decoder: Decoder) throws -> [[UInt8]] {
        let home = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Inputs")
        let inputs = try String(contentsOf: home.appending(path: "\(decoder.name).base64"), encoding: .utf8)
        let found = try? String(contentsOf: home.appending(path: "Found/\(decoder.name).base64"), encoding: .utf8)
        return try (inputs + (found ?? "")).split(separator: "\n").map { line in
            Array(try #require(Data(base64Encoded: String(line)), "a line of \(decoder.name) is no base64"))
        }
    }

    @Test(arguments: Decoder.all) func keptInputsAreTaken(decoder: Decoder) throws {
        let inputs = try Self.inputs(of: decoder)
        #expect(!inputs.isEmpty)
        for (line, input) in inputs.enumerated() {
            let complaint = decoder.complaint(input)
            #expect(complaint == nil, "line \(line + 1) of \(decoder.name)")
        }
    }

    /// If the gateway refused everything, the fuzzer would find nothing and nobody would notice.
    @Test func requestsGetThroughTheGateway() {
        let node = SmallCluster.alone.twin(of: "n1")
        for request in Decoder.requests { node.ingest(request) }
        node.live([10, 1_000])
        let headers = node.responses.map { String(decoding: $0[1], as: UTF8.self) }
        #expect(headers.contains { $0.hasPrefix(#"{"command":"ack""#) }, "\(headers)")
    }

    /// Tests run side by side, so an object that two twins share would be changed by two threads at once.
    @Test(arguments: ["n1", "n2", "n3"]) func twinsShareNoObject(name: String) {
        func collect(_ value: Any, into found: inout [ObjectIdentifier: String]) {
            let mirror = Mirror(reflecting: value)
            if mirror.displayStyle == .class {
                let id = ObjectIdentifier(value as AnyObject)
                guard found.updateValue("\(type(of: value))", forKey: id) == nil else { return }
            }
            // The elements of a collection are alike, and some collections have thousands.
            for child in mirror.children.prefix(mirror.displayStyle == .collection ? 8 : .max) {
                collect(child.value, into: &found)
            }
        }
        let twins = [SmallCluster.three.twin(of: name), SmallCluster.three.twin(of: name)]
        var (first, second): ([ObjectIdentifier: String], [ObjectIdentifier: String]) = ([:], [:])
        collect(twins[0].core, into: &first)
        collect(twins[1].core, into: &second)
        #expect(first.values.contains("Consensus"))
        // A member's texts never change.
        #expect(Set(first.filter { second[$0.key] != nil }.values) == ["SharedTexts"])
        withExtendedLifetime(twins) {}
    }

    /// Another seed with every run, so that many runs look at many inputs. To repeat one: CARILLON_FUZZ_SEED.
    @Test(arguments: Decoder.all) func changedInputsAreTaken(decoder: Decoder) throws {
        let wanted = ProcessInfo.processInfo.environment["CARILLON_FUZZ_SEED"].flatMap { UInt64($0) }
        let seed = wanted ?? UInt64.random(in: 0...999_999_999)
        // Said before, because a trap leaves no time for it.
        print("changed inputs of \(decoder.name): CARILLON_FUZZ_SEED=\(seed)")
        let inputs = try Self.inputs(of: decoder)
        var changes = Changes(seed: seed)
        for _ in 0..<decoder.changesInTests {
            let input = changes.changed(inputs)
            let complaint = decoder.complaint(input)
            #expect(complaint == nil, "CARILLON_FUZZ_SEED=\(seed): \(Data(input).base64EncodedString())")
        }
    }
}

extension Decoder: CustomTestStringConvertible {
    var testDescription: String { name }

    /// Decoders that need a node or a connection take milliseconds for each input.
    fileprivate var changesInTests: Int {
        switch name {
        case "producer", "control", "data", "rows", "log", "snapshot", "http2-server", "http2-client": 3
        default: 30
        }
    }
}

/// Small changes of known inputs, from one seed.
private struct Changes {
    private var random: SplitMix64

    init(seed: UInt64) { random = SplitMix64(seed: seed) }

    private mutating func below(_ bound: Int) -> Int { Int(random.below(Int64(bound))) }

    mutating func changed(_ inputs: [[UInt8]]) -> [UInt8] {
        var input = inputs[below(inputs.count)]
        for _ in 0...below(3) {
            let place = below(input.count + 1)
            switch below(5) {
            case 0 where place < input.count: input[place] = UInt8(below(256))
            case 1 where place < input.count: input[place] ^= 1 << UInt8(below(8))
            case 2 where place < input.count: input.remove(at: place)
            case 3: input.removeSubrange(place...)
            default:
                let other = inputs[below(inputs.count)]
                input.insert(contentsOf: other.suffix(below(other.count + 1)).prefix(16), at: place)
            }
        }
        return input
    }
}
