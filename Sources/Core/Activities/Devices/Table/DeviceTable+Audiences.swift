package import CarillonActivityTypes

/// Walks the followers of a topic, and finds the homes by which a split activity divides its devices.
extension DeviceTable {
    /// How many slots a walk may test for each device that it is to return.
    private static let testsPerDevice: Int = 32
    /// Backends may give all users' phones the same short device ID.
    private static let uniqueIDBytesMin: Int = 16

    /// The next devices of a topic. A device that follows it throughout the walk is never missed. With a `filter` of
    /// homes, the result may be short or empty before the cursor is finished.
    package func devices(
        following topic: [UInt8], app: UInt16, cursor: inout TopicCursor, atMost: Int,
        filter: ((UInt32) -> Bool)? = nil
    ) -> [DeviceName] {
        guard !cursor.isFinished else { return [] }
        let first: Int = cursor.generation == generation ? cursor.nextSlot : 0
        let (slots, homes): (SlotSet, [UInt32]) = (topics.slots(of: topic, app: app), homes)
        let (found, next): ([Int], Int?) =
            filter.map { filter in
                slots.page(from: first, atMost: atMost, testing: atMost * Self.testsPerDevice) { filter(homes[$0]) }
            } ?? slots.page(from: first, atMost: atMost)
        cursor = TopicCursor(isFinished: next == nil, nextSlot: next ?? 0, generation: generation)
        return found.compactMap(name(at:))
    }

    /// The home of a device, or of an update token if `name` is empty.
    ///
    /// A phone that signs in uses its new name before its device tokens have moved there. So a name without any has
    /// the home of the guest with the same device ID, provided that the ID stands for one phone.
    package func home(of name: DeviceName, token: [UInt8] = [], isOfPhone: Bool = false) -> UInt32 {
        guard name.isNamed || !name.user.isEmpty else { return AudienceSplit.home(token: token) }
        let own: Int? = slot(of: name)
        if isOfPhone || name.device.count >= Self.uniqueIDBytesMin, own.map(hasTokens) != true,
            let guest = slot(of: DeviceName(app: name.app, user: [], device: name.device))
        {
            return homes[guest]
        }
        return own.map { homes[$0] } ?? AudienceSplit.home(user: name.user[...], device: name.device[...])
    }
}

extension RegistryKey {
    /// A phone keeps the home that it first had as a guest. Its other former names are of the same user.
    func home(after formerNames: [StartTargets.Recipient]) -> UInt32 {
        guard let guest = formerNames.first(where: \.user.isEmpty) else {
            return AudienceSplit.home(user: bytes[user], device: bytes[device])
        }
        return AudienceSplit.home(user: [], device: guest.device[...])
    }
}
