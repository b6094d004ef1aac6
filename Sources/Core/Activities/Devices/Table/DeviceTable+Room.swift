package import CarillonActivityTypes
package import CarillonPrimitives
package import Wire

extension PushProvider {
    /// How many running cards of an app a phone shows. iOS drops a further start.
    private var runningCardsMax: Int { self == .apns ? 5 : .max }

    /// Whether a phone with these cards would drop a start. An entry without a status may have stopped.
    package func isFull(with cards: [ReportedCard]) -> Bool { cards.count { $0.status == .running } >= runningCardsMax }
}

/// The phones whose stored list leaves no room for another card.
extension DeviceTable {
    package var mayHaveFullPhones: Bool { crowded.count > 0 }

    package func isFull(_ name: DeviceName) -> Bool {
        guard mayHaveFullPhones, let device = slot(of: name), crowded.contains(device) else { return false }
        return !android.contains(device)
    }

    /// The full phones among the next `most` candidates from a slot on, and the slot at which to continue.
    package func fullPhones(from first: Int, atMost most: Int) -> (names: [DeviceName], next: Int?) {
        let (slots, next) = crowded.page(from: first, atMost: most)
        return (slots.filter { !android.contains($0) }.compactMap { name(at: $0) }, next)
    }
}
