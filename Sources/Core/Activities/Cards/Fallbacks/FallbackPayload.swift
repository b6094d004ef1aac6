import LiveActivity
import Wire

/// The ordinary notification that stands in for an event on a device without a card.
///
/// A Live Activity alert holds its sound and nests localized texts. An ordinary notification takes `aps.sound` and flat
/// keys such as `title-loc-key`. Values are copied byte for byte, so large numbers in custom keys stay exact.
struct FallbackPayload {
    private struct Field {
        var name: String
        var kind: JSONKind
        var value: [UInt8]
    }

    /// The keys of `aps` that ordinary notifications understand, apart from `alert` and `sound`.
    private static let ordinaryKeys = Set<String>(NotificationKeys.apsKeys)
    /// APNs' limit for a notification, less the timestamp that is inserted.
    private static let bytesMax: Int = 4_096 - #""timestamp":1800000000,"#.utf8.count
    private static let localizationPrefixes: [String: String] = [
        "title": "title-", "subtitle": "subtitle-", "body": "",
    ]

    let bytes: [UInt8]
    /// Empty unless the producer has asked for one.
    let collapseID: [UInt8]
    /// Where `Sender` inserts a timestamp, as it does into every payload. An ordinary notification ignores it.
    static let layout = PayloadLayout(
        stampOffset: UInt16(#"{"aps":{"#.utf8.count), stampLength: 0, stampInsertion: .beforeMembers)

    /// Converts the payload of a start, update or end. Returns nil if it has no alert.
    init?(start payload: [UInt8], activity: String) {
        var root = Self.fields(of: payload)
        let keys: [Field] = Self.fields(of: root.first { $0.name == NotificationKeys.payloadField }?.value ?? [])
        root.removeAll { $0.name == NotificationKeys.payloadField }
        root += keys.filter { !Self.ordinaryKeys.contains($0.name) && $0.name != NotificationKeys.collapseKey }
        let aps = Self.fields(of: root.first { $0.name == "aps" }?.value ?? [])
        guard let alert = aps.first(where: { $0.name == "alert" }) else { return nil }
        let parts = Self.fields(of: alert.value)
        let texts = parts.filter { $0.name != "sound" }.flatMap(Self.flattened)
        var ordinary: [Field] = [alert.kind == .object ? Self.object("alert", texts) : alert]
        ordinary += (aps + parts).filter { $0.name == "sound" }
        ordinary += (keys + aps).filter { Self.ordinaryKeys.contains($0.name) }
        root.insert(Self.object("aps", ordinary), at: 0)
        // With the name, a tap can open the activity.
        let name = Field(name: "activity", kind: .string, value: Array(JSONValue.string(activity).line.utf8))
        let named: [UInt8] = Self.object("", root + [Self.object("carillon", [name])]).value
        bytes = named.count <= Self.bytesMax ? named : Self.object("", root).value
        collapseID = NotificationKeys.collapseID(in: keys.first { $0.name == NotificationKeys.collapseKey }?.value)
    }

    private static func flattened(_ text: Field) -> [Field] {
        guard text.kind == .object, let prefix = localizationPrefixes[text.name] else { return [text] }
        return fields(of: text.value).filter { $0.name == "loc-key" || $0.name == "loc-args" }.map {
            Field(name: prefix + $0.name, kind: $0.kind, value: $0.value)
        }
    }

    /// The fields of a JSON object; none for any other value.
    private static func fields(of json: [UInt8]) -> [Field] {
        func quoted(_ range: Range<Int>) -> [UInt8] { Array(json[(range.lowerBound - 1)...range.upperBound]) }
        var members: [JSONMember] = []
        do { try JSONScanner.forEachMember(json.span) { members.append($0) } } catch { return [] }
        return members.compactMap { member in
            let literal = quoted(member.name)
            guard let name = try? JSONValue(parsing: literal.span).string else { return nil }
            let isText = member.kind == .string || member.kind == .escapedString
            let value = isText ? quoted(member.value) : Array(json[member.value])
            return Field(name: name, kind: member.kind, value: value)
        }
    }

    /// Builds a field whose value is a JSON object of `fields`. Of several with the same name, the first wins.
    private static func object(_ name: String, _ fields: [Field]) -> Field {
        var seen: Set<String> = []
        let members: [[UInt8]] = fields.filter { seen.insert($0.name).inserted }.map {
            Array((JSONValue.string($0.name).line + ":").utf8) + $0.value
        }
        let body = Array(members.joined(separator: ",".utf8))
        return Field(name: name, kind: .object, value: Array("{".utf8) + body + Array("}".utf8))
    }
}
