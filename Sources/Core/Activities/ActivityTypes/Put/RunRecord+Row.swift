package import Wire

/// The row of a `RunRecord`.
extension RunRecord {
    package static let layoutVersion: UInt8 = 4

    /// The lowest version that holds this record. A reader refuses a longer form.
    private var neededVersion: UInt8 {
        if startAt != nil || !channels.isEmpty { return 4 }
        return resetRun != 0 ? 3 : replacedRuns.isEmpty ? 1 : 2
    }

    /// Whether the value of a row can have `channels`. Most have none, which this tells without decoding them.
    package static func mayHaveChannels(stored value: ArraySlice<UInt8>) -> Bool { value.first ?? 0 >= 4 }

    /// Whether both know the same runs, and agree on which are over.
    package func hasRuns(of other: RunRecord) -> Bool {
        (instance, run, resetRun, endedAt) == (other.instance, other.run, other.resetRun, other.endedAt)
            && pastRuns == other.pastRuns
    }

    /// Decodes the value of a row; nil if it is malformed.
    package init?(stored value: ArraySlice<UInt8>) {
        var record = RunRecord()
        guard Coder.decode(part: value, { record.code(row: &$0) }) else { return nil }
        self = record
    }

    package var stored: [UInt8] {
        var record: RunRecord = self
        return Coder.encode { record.code(row: &$0) }
    }

    private mutating func code(row coder: inout Coder) {
        let version: UInt8 = coder.coded(neededVersion)
        coder.require((1...Self.layoutVersion).contains(version))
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
        guard version >= 2 else { return }
        coder.list(&replacedRuns, limit: Self.pastRunsMax, smallest: 8, prefix: .oneByte, blank: 0) { $1.field(&$0) }
        if version >= 3 { coder.field(&resetRun) }
        if version >= 4 {
            coder.optional(&startAt, blank: 0) { $1.time(&$0) }
            coder.list(&channels, limit: Channel.countMax, smallest: 7, prefix: .oneByte, blank: Channel()) {
                $1.bytes(&$0.name, limit: Key.nameBytesMax)
                $1.field(&$0.instance)
            }
        }
        coder.require(version == neededVersion)
    }
}
