extension TransferRecord {
    /// What the renewal of a device's card needs.
    package struct Card: LineCoded, Hashable, Sendable {
        /// The event ID of the start that holds the attributes.
        package var startID: [UInt8] = []
        package var sentAt: Int64 = 0
        package var expiresAt: Int64 = 0
        package var generation: UInt16 = 0
        package var confirmed: UInt16 = 0
        package var attempts: UInt8 = 0
        package var isOnChannel: Bool = false

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.text("start_id", &startID, 1...255)
            coder.time("sent_at_ms", &sentAt)
            coder.time("expires_at_ms", &expiresAt)
            coder.integer("generation", &generation, 0...UInt16.max)
            coder.integer("confirmed", &confirmed, 0...generation)
            coder.integer("attempts", &attempts, 0...UInt8.max)
            coder.flag("on_channel", &isOnChannel)
        }
    }
}
