import CarillonSimulatedAPNs
import Codes
import LiveActivity

@testable import CarillonAPNs
@testable import CarillonAPNsSimulator
@testable import CarillonConfiguration
@testable import Messaging

/// Texts that people write or APNs answers with.
extension Decoder {
    static let json = Decoder("json") { bytes in
        let fault = JSONScanner.validate(bytes.span)
        if let fault, !(0...bytes.count).contains(fault.offset) { return "the fault lies outside of the text" }
        guard let value = try? JSONValue(parsing: bytes.span) else { return nil }
        if fault != nil { return "scanner and tree disagree" }
        let text = written(value)
        guard let again = try? JSONValue(parsing: text.span, limits: wide) else { return "not read again" }
        // Numbers that no Double holds are written as null, which says the same the second time.
        return written(again) == text ? nil : "another value when read again"
    }

    private static func written(_ value: JSONValue) -> [UInt8] {
        var writer = JSONWriter()
        writer.value(value)
        return writer.bytes
    }

    /// A text that is written again may be longer than the one it came from.
    private static let wide = JSONLimits(bytesMax: 1 << 20, depthMax: 64, keysPerObjectMax: 65_536)

    static let schema = Decoder("schema") { bytes in
        guard let schemas = try? ActivitySchema.read(bytes, place: "schema.json") else { return nil }
        return complaint(aboutWriting: schemas)
    }

    /// Several files, so that extensions find types of another one.
    static let source = Decoder("source") { bytes in
        let files = Parts.split(bytes, at: Parts.betweenMessages, most: 3).enumerated().map {
            SwiftSource.File(name: "\($0.offset).swift", bytes: $0.element)
        }
        let reading = SwiftSource.read(files)
        for fault in reading.faults where fault.description.isEmpty { return "a fault without words" }
        return complaint(aboutWriting: reading.schemas)
    }

    private static func complaint(aboutWriting schemas: [ActivitySchema]) -> String? {
        let text = written(SchemaSet(schemas).document)
        for schema in schemas {
            _ = schema.decodesState(text.span)
            _ = schema.decodesAttributes(Array("{}".utf8).span)
        }
        guard let again = try? ActivitySchema.read(text, place: "again.json") else { return nil }
        return again == schemas ? nil : "another schema when read again"
    }

    /// The bodies of APNs' answers, and what GOAWAY says.
    static let answers = Decoder("answers") { bytes in
        _ = ResponseBody.reason(in: bytes)
        _ = ResponseBody.storagePolicy(in: bytes)
        _ = ResponseBody.channels(in: bytes)
        return nil
    }

    static let certificate = Decoder("certificate") { bytes in
        _ = try? CertificateText.parse(bytes, stem: "scores", path: "scores.key", place: .producer)
        guard let read = try? CertificateText.parse(bytes, stem: "scores", path: "scores.key") else { return nil }
        let text = Array(CertificateText.write(read, secret: nil).utf8)
        let again = try? CertificateText.parse(text, stem: "other", path: "again.key")
        guard let again, again.name == read.name, again.role == read.role, again.publicKey == read.publicKey
        else { return "another certificate when read again" }
        return nil
    }

    /// Reads a value as the `Date` of APNs, and as the provider token that the simulator gets. Part of `http-request`.
    static func readAPNsHeaders(_ value: [UInt8]) {
        _ = HTTPDate.seconds(value)
        _ = ProviderTokenText(authorization: String(decoding: value, as: UTF8.self))
    }

    /// The file comes first. Further parts are variables of the environment, as `NAME=VALUE`.
    static let configuration = Decoder("configuration") { bytes in
        let parts = Parts.split(bytes, at: Parts.betweenMessages, most: 8)
        var environment: [String: String] = [:]
        for part in parts.dropFirst() {
            let sides = Parts.split(part, at: UInt8(ascii: "="), most: 2).map { String(decoding: $0, as: UTF8.self) }
            if sides.count == 2 { environment[sides[0]] = sides[1] }
        }
        switch Settings.parse(parts[0], file: "cluster.toml", environment: environment) {
        case .success: return nil
        case .failure(let problems): return problems.faults.isEmpty ? "refused without a reason" : nil
        }
    }

    /// Commands on the simulator's control socket, one a line.
    static let simulator = Decoder("simulator") { bytes in
        for line in Parts.split(bytes, at: UInt8(ascii: "\n"), most: 8) { _ = try? ControlCommand(line) }
        return nil
    }
}
