internal import CarillonDelivery
internal import LiveActivity

/// Identifies a simulated event. The mark is embedded in the payload's content state, so that checks can recognise the
/// event on disks, in requests and on devices.
struct EventMark: Hashable, Comparable, Sendable {
    /// Which producer, and so which name.
    var producer: Int
    /// Instance of the name.
    var instance: Int
    /// The event's number among those of its producer.
    var number: Int

    private static let opening = Array("\"content-state\":{\"k\":".utf8)

    init(producer: Int, instance: Int, number: Int) {
        self.producer = producer
        self.instance = instance
        self.number = number
    }

    /// The event ID: the same for every attempt.
    var eventID: [UInt8] { Array("\(producer)-\(instance)-\(number)".utf8) }

    /// Reads an event ID.
    init?(eventID: [UInt8]) {
        let numbers = String(decoding: eventID, as: UTF8.self).split(separator: "-").compactMap { Int($0) }
        guard numbers.count == 3 else { return nil }
        self.init(producer: numbers[0], instance: numbers[1], number: numbers[2])
    }

    /// Finds the mark in bytes that contain a payload; nil when there is none.
    init?(in bytes: [UInt8]) {
        guard let start = Self.find(bytes) else { return nil }
        var numbers: [Int] = []
        var value: Int?
        for byte in bytes[start...] {
            switch byte {
            case UInt8(ascii: "0")...UInt8(ascii: "9"): value = (value ?? 0) * 10 + Int(byte - UInt8(ascii: "0"))
            default:
                if let value { numbers.append(value) }
                value = nil
            }
            if numbers.count == 3 { break }
        }
        guard numbers.count == 3 else { return nil }
        self.init(producer: numbers[0], instance: numbers[1], number: numbers[2])
    }

    /// The event that a push is for. A start may carry the state of a later update, so its alert identifies it.
    init?(of item: PushItem) {
        self.init(in: item.payload)
        if item.event == .start, let own = Self.alertField("body", in: item.payload) { number = own }
    }

    /// An alert's title is its event's instance, and its body the event's number.
    static func alertField(_ name: String, in payload: [UInt8]) -> Int? {
        let json: JSONValue? = try? JSONValue(parsing: payload.span)
        return json?["aps"]?["alert"]?[name]?.string.flatMap { Int($0) }
    }

    private static func find(_ bytes: [UInt8]) -> Int? {
        let count = opening.count
        guard bytes.count > count else { return nil }
        return bytes.withUnsafeBufferPointer { bytes in
            var at = bytes.count - count
            // Search backwards, since the payload is near the end of a record's row.
            while at >= 0 {
                var same = 0
                while same < count, bytes[at + same] == opening[same] { same += 1 }
                if same == count { return at + count }
                at -= 1
            }
            return nil
        }
    }

    static func < (left: EventMark, right: EventMark) -> Bool {
        (left.producer, left.instance, left.number) < (right.producer, right.instance, right.number)
    }
}
