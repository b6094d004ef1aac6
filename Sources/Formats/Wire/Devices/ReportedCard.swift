/// A Live Activity that a device reports it has, or recently had.
package struct ReportedCard: Hashable, Sendable {
    package static let countMax: Int = 64

    package var activity: [UInt8]
    package var instance: UInt32
    package var generation: UInt16

    package init(activity: [UInt8] = [], instance: UInt32 = 1, generation: UInt16 = 0) {
        (self.activity, self.instance, self.generation) = (activity, instance, generation)
    }

    /// Reads the `cards` of a device.
    static func list(_ cards: LineField) throws(WireFault) -> [ReportedCard] {
        let all: [ReportedCard] = try cards.list(entry)
        guard all.count <= countMax else { throw cards.fault("has \(all.count) entries; the maximum is \(countMax)") }
        return all
    }

    private static func entry(_ element: LineField) throws(WireFault) -> ReportedCard {
        var card = ReportedCard()
        try element.each { field throws(WireFault) in
            switch field {
            case "activity": card.activity = try field.text(1...Key.nameBytesMax)
            case "instance": card.instance = try field.integer(1...UInt32.max)
            case "generation": card.generation = try field.integer(0...UInt16.max)
            default: throw field.unknown(among: ["activity", "instance", "generation"])
            }
        }
        guard !card.activity.isEmpty else { throw element.fault("needs an `activity` in each entry") }
        return card
    }
}
