internal import Codes
internal import LiveActivity

/// The `notification` of a call: the keys that its fallback notification gets beside the alert.
///
/// They travel in the event's payload as one field beside `aps`, so they are stored, replicated and exported with it.
package struct NotificationKeys {
    package static let payloadField: String = "carillon-notification"
    /// This key becomes a header of the request.
    package static let collapseKey: String = "apns-collapse-id"
    /// The keys that belong into `aps`. All others are the app's own, and go beside it.
    package static var apsKeys: [String] { Array(apsRules.keys) }

    /// APNs' limit.
    package static let collapseBytesMax: Int = 64
    private static let reservedKeys: [String] = ["aps", "alert", "sound", "carillon", payloadField]
    private static let apsRules: [String: Rule] = [
        "badge": .count, "category": .text, "thread-id": .text, "mutable-content": .count,
        "interruption-level": .level, "target-content-id": .text, "filter-criteria": .text,
    ]

    private enum Rule: String {
        case text = "must be a string"
        case count = "must be a whole number from 0"
        case level = "must be passive, active, time-sensitive or critical"
        case collapseID = "must have 1 to 64 ASCII characters, without spaces"

        func admits(_ value: JSONValue?) -> Bool {
            switch self {
            case .text: value?.string != nil
            case .count: value?.integer ?? -1 >= 0
            case .level: ["passive", "active", "time-sensitive", "critical"].contains(value?.string ?? "")
            case .collapseID:
                value?.string.map {
                    (1...collapseBytesMax).contains($0.utf8.count) && $0.utf8.allSatisfy { 0x21...0x7e ~= $0 }
                } ?? false
            }
        }
    }

    let json: [UInt8]
    /// A key that differs from one of Apple's only in its spelling, and that key.
    let misspelling: (written: String, meant: String)?

    /// Nil if the call has no keys. One that is null counts as absent.
    init?(_ fields: inout HeaderReader) throws(WireFault) {
        guard let written = try fields.object("notification") else { return nil }
        guard var keys = RawObject(written) else { throw fields.fault("notification", "is too large or too deep") }
        for name in keys.names {
            let bytes: [UInt8] = keys[name] ?? []
            guard !bytes.elementsEqual("null".utf8) else {
                keys[name] = nil
                continue
            }
            guard !Self.reservedKeys.contains(name) else {
                let detail: String =
                    "cannot have `\(name)`; give the text and sound in `alert`, and other keys directly"
                throw fields.fault("notification", detail)
            }
            let rule: Rule? = name == Self.collapseKey ? .collapseID : Self.apsRules[name]
            if let rule, !rule.admits(try? JSONValue(parsing: bytes.span)) {
                throw WireFault(.badField, rule.rawValue, field: "notification.\(name)")
            }
        }
        guard !keys.names.isEmpty else { return nil }
        json = keys.bytes
        misspelling = keys.names.lazy.compactMap(Self.misspelling).first
    }

    private static func misspelling(of name: String) -> (written: String, meant: String)? {
        func letters(_ key: String) -> String { key.lowercased().filter(\.isLetter) }
        guard name != collapseKey, apsRules[name] == nil else { return nil }
        let written: String = letters(name)
        if ["collapseid", "apnscollapseid"].contains(written) { return (name, collapseKey) }
        return apsRules.keys.first { letters($0) == written }.map { (name, $0) }
    }

    /// The keys in an event's payload; nil if it has none.
    package static func json(in payload: [UInt8]) -> [UInt8]? { RawObject(payload)?[payloadField] }

    /// The header for the JSON of `collapseKey`; empty if that is absent or invalid, as it can be in an event.
    package static func collapseID(in json: [UInt8]?) -> [UInt8] {
        guard let json, let value = try? JSONValue(parsing: json.span), Rule.collapseID.admits(value) else { return [] }
        return Array((value.string ?? "").utf8)
    }

    /// The payload with these keys in place of its own. They follow `aps`, so its layout stays valid.
    package static func setting(_ json: [UInt8]?, in payload: [UInt8]) -> [UInt8] {
        guard var root = RawObject(payload), root[payloadField] != json else { return payload }
        root[payloadField] = json
        return root.bytes
    }
}
