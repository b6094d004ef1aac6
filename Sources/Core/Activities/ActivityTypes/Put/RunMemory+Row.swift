package import Wire

/// The stored form of a `RunMemory`.
extension RunMemory {
    package static let layoutVersion: UInt8 = 1

    /// Decodes the value of a row; nil if it is malformed.
    package init?(stored value: ArraySlice<UInt8>) {
        var memory = RunMemory()
        guard Coder.decode(part: value, { memory.code(row: &$0) }) else { return nil }
        self = memory
    }

    package var stored: [UInt8] {
        var memory: RunMemory = self
        return Coder.encode { memory.code(row: &$0) }
    }

    private mutating func code(row coder: inout Coder) {
        coder.version(Self.layoutVersion)
        coder.field(&instance)
        coder.require(instance > 0)
        coder.field(&usesPut)
        coder.field(&run)
        coder.list(&pastRuns, limit: Self.pastRunsMax, smallest: 8, prefix: .oneByte, blank: 0) { $1.field(&$0) }
        coder.field(&content)
        coder.field(&alert)
        coder.field(&audience)
        coder.field(&attributes)
        coder.field(&attributesType)
        coder.field(&notifiesUsers)
        coder.optional(&revision)
        coder.time(&grownAt)
        coder.time(&endedAt)
        coder.list(&recentAlerts, limit: Self.recentAlertsMax, smallest: 16, prefix: .oneByte, blank: SentAlert()) {
            $1.field(&$0.alert)
            $1.time(&$0.at)
        }
        coder.list(&alertIDs, limit: Self.alertIDsMax, smallest: 8, prefix: .oneByte, blank: 0) { $1.field(&$0) }
    }
}
