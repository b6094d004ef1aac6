package import CarillonActivityTypes
package import CarillonPrimitives
package import Wire

extension PushProvider {
    /// The most running cards of one app that a phone shows. iOS drops any further start, and Android has no limit.
    package var runningCardsMax: Int { self == .apns ? 5 : .max }

    /// Whether a phone with these cards would drop a start. Only cards reported as running count, because one without a
    /// status may have stopped.
    package func isFull(with cards: [ReportedCard]) -> Bool { cards.count { $0.status == .running } >= runningCardsMax }
}

/// Finds the iPhones whose last reported list of cards leaves no room for another.
extension DeviceTable {
    package var mayHaveFullPhones: Bool { crowded.count > 0 }

    package func isFull(_ name: DeviceName) -> Bool {
        guard mayHaveFullPhones, let device = slot(of: name), crowded.contains(device) else { return false }
        return !android.contains(device)
    }

    /// Examines up to `most` devices of `crowded`, starting at the slot `first`, and returns the iPhones among them.
    /// `next` is the slot at which to continue, or nil at the end.
    package func fullPhones(from first: Int, atMost most: Int) -> (names: [DeviceName], next: Int?) {
        let (slots, next) = crowded.page(from: first, atMost: most)
        return (slots.filter { !android.contains($0) }.compactMap { name(at: $0) }, next)
    }
}
