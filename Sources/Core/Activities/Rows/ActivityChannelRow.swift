import Wire

/// The stored form of the link between an instance of an activity and the channel that was created for it.
struct ActivityChannelRow: Hashable {
    /// `Key.nameBytes`.
    var activity: [UInt8] = []
    /// 0 once the activity is forgotten.
    var instance: UInt32 = 0
    /// In milliseconds since 1970.
    var createdAt: Int64 = 0
    var deleteAt: Int64?

    var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(1)
        coder.bytes(&activity, limit: 400)
        coder.field(&instance)
        coder.time(&createdAt)
        coder.optional(&deleteAt, blank: 0) { $1.time(&$0) }
    }
}

extension ActivityChannelRow {
    init?(_ bytes: [UInt8]) {
        self.init()
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
    }
}
