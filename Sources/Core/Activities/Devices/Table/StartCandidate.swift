package import CarillonActivityTypes
package import CarillonPrimitives
package import Wire

/// The facts about a device that decide how a start is sent to it. It is valid until the `DeviceTable` changes.
package final class StartCandidate {
    package var token: DeviceToken?
    package var osMajor: UInt8?
    package var language: [UInt8] = []
    package var activitiesEnabled: Bool?
    /// Whether the profile may have a list of cards, mutes, ended topics or former names.
    var hasCardFields: Bool = false
    /// The device's slot, which saves further lookups by name.
    var slot: Int = 0
    /// The hash that assigns the device to a part of a split activity. Nil without a `token`, because the device may
    /// then be placed like a guest; see `DeviceTable.home(of:token:)`.
    package internal(set) var home: UInt32?
}

/// The fields of a `DeviceProfile` that say which cards the phone has.
package struct CardFields {
    package let cards: [ReportedCard]
    package let cardsReportedAt: WallTime
    package let formerNames: [StartTargets.Recipient]
}
