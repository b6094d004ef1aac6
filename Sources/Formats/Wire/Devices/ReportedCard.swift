/// A Live Activity that a device reports it has, or recently had.
package struct ReportedCard: Hashable, Sendable {
    /// What has become of a card. Raw values are on disk.
    package enum Status: UInt8, CaseIterable, Sendable {
        case running = 1
        /// The user swiped the card away.
        case dismissed
        /// The app ended the card on purpose.
        case closed
        /// iOS reports that the card has ended, whether by a push, by the app or at the eight-hour limit.
        case ended
        /// The card disappeared while the app was not running.
        case vanished
        /// The card was removed without the user choosing so: at the eight-hour limit, by a setting, or at Carillon's
        /// request.
        case removed

        package var name: String {
            switch self {
            case .running: "running"
            case .dismissed: "dismissed"
            case .closed: "closed"
            case .ended: "ended"
            case .vanished: "vanished"
            case .removed: "removed"
            }
        }
    }

    package static let countMax: Int = 64

    package var activity: [UInt8]
    package var instance: UInt32
    package var generation: UInt16
    /// What has become of the card. Nil if the device reports only that the card has arrived.
    package var status: Status?

    package init(activity: [UInt8] = [], instance: UInt32 = 1, generation: UInt16 = 0, status: Status? = nil) {
        self.activity = activity
        self.instance = instance
        self.generation = generation
        self.status = status
    }

    /// Reads the `cards` of a device.
    static func list(_ cards: LineField) throws(WireFault) -> [ReportedCard] {
        let all: [ReportedCard] = try cards.list(entry)
        guard all.count <= countMax else { throw cards.fault("has \(all.count) entries; the maximum is \(countMax)") }
        return all
    }

    private static func status(_ field: LineField) throws(WireFault) -> Status {
        let word: [UInt8] = try field.subject()
        guard let status = Status.allCases.first(where: { word.elementsEqual($0.name.utf8) }) else {
            throw field.fault("must be one of " + Status.allCases.map(\.name).joined(separator: ", "))
        }
        return status
    }

    private static func entry(_ element: LineField) throws(WireFault) -> ReportedCard {
        var card = ReportedCard()
        try element.each { field throws(WireFault) in
            switch field {
            case "activity": card.activity = try field.text(1...Key.nameBytesMax)
            case "instance": card.instance = try field.integer(1...UInt32.max)
            case "generation": card.generation = try field.integer(0...UInt16.max)
            case "status": card.status = try status(field)
            default: throw field.unknown(among: ["activity", "instance", "generation", "status"])
            }
        }
        guard !card.activity.isEmpty else { throw element.fault("needs an `activity` in each entry") }
        return card
    }
}
