import Codes

/// One line of an export (Docs/Protocol/Export.md). Times are in milliseconds since 1970.
package enum TransferRecord: Hashable, Sendable {
    case header(Header)
    case channel(Channel)
    case split(Split)
    case token(Token)
    case state(State)
    case audience(Audience)
    case start(Start)
    case activityChannel(ActivityChannel)
    case device(Device)
    case trailer(Trailer)

    /// The values of the field `type`.
    package enum Kind: String, CaseIterable, Sendable {
        case header, channel, split, token, state, audience, start, activityChannel = "activity_channel", device,
            trailer

        private static let prefixes: [(Kind, [UInt8])] = allCases.map {
            ($0, Array(#"{"type":"\#($0.rawValue)""#.utf8))
        }

        /// Reads the `type` of an export line. If the line begins with `type`, as `carillon export` writes it, the rest
        /// is not parsed or validated.
        package init(of line: [UInt8]) throws(WireFault) {
            if let known = Self.prefixes.first(where: { line.starts(with: $0.1) }) {
                self = known.0
            } else {
                var coder = try LineCoder(reading: line)
                try self.init(&coder)
            }
        }

        fileprivate init(_ coder: inout LineCoder) throws(WireFault) {
            var word: String = ""
            coder.text("type", &word, 1...32)
            guard let kind = Kind(rawValue: word) else {
                let known: String = Self.allCases.map(\.rawValue).joined(separator: ", ")
                throw WireFault(.badField, "`type` must be one of \(known)", field: "type")
            }
            self = kind
        }
    }

    package static let version: Int = 1

    package init(_ line: [UInt8]) throws(WireFault) {
        var coder = try LineCoder(reading: line)
        switch try Kind(&coder) {
        case .header: self = .header(try coder.read())
        case .channel: self = .channel(try coder.read())
        case .split: self = .split(try coder.read())
        case .token: self = .token(try coder.read())
        case .state: self = .state(try coder.read())
        case .audience: self = .audience(try coder.read())
        case .start: self = .start(try coder.read())
        case .activityChannel: self = .activityChannel(try coder.read())
        case .device: self = .device(try coder.read())
        case .trailer: self = .trailer(try coder.read())
        }
    }

    /// The record as JSON, without a newline.
    package var line: [UInt8] {
        switch self {
        case .header(let fields): LineCoder.write(fields, as: .header)
        case .channel(let fields): LineCoder.write(fields, as: .channel)
        case .split(let fields): LineCoder.write(fields, as: .split)
        case .token(let fields): LineCoder.write(fields, as: .token)
        case .state(let fields): LineCoder.write(fields, as: .state)
        case .audience(let fields): LineCoder.write(fields, as: .audience)
        case .start(let fields): LineCoder.write(fields, as: .start)
        case .activityChannel(let fields): LineCoder.write(fields, as: .activityChannel)
        case .device(let fields): LineCoder.write(fields, as: .device)
        case .trailer(let fields): LineCoder.write(fields, as: .trailer)
        }
    }

    /// The key in whose shard the record is stored, if any.
    package var key: Key? {
        switch self {
        case .split(let fields): fields.key
        case .token(let fields): fields.key
        case .state(let fields): fields.key
        case .audience(let fields): fields.key
        case .start(let fields): fields.key
        case .activityChannel(let fields): fields.key
        case .header, .channel, .device, .trailer: nil
        }
    }
}

extension TransferRecord {
    package struct Header: LineCoded, Hashable, Sendable {
        package var exportedAt: Int64 = 0
        package var pausedApps: [[UInt8]] = []

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            var format = "carillon-export"
            var version = TransferRecord.version
            coder.text("format", &format, 1...64)
            coder.require(format == "carillon-export", "format", "must be carillon-export")
            coder.integer("version", &version, 1...Int.max)
            coder.require(
                version <= TransferRecord.version, "version",
                "is \(version), but this release reads up to \(TransferRecord.version); upgrade Carillon")
            coder.time("exported_at_ms", &exportedAt)
            coder.texts("paused_apps", &pausedApps, 1...Key.appBytesMax)
        }
    }

    package struct Trailer: LineCoded, Hashable, Sendable {
        /// The number of records between header and trailer.
        package var records: Int = 0

        package init() {}

        mutating func code(_ coder: inout LineCoder) { coder.integer("records", &records, 0...Int.max) }
    }
}
