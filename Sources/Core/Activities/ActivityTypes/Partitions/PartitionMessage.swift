package import Wire

/// A message between a split activity and one of its partitions. Any of them may be lost, repeated or late.
package struct PartitionMessage: Hashable, Sendable {
    /// What a split activity sends to a partition: new changes, and questions about events. The partition responds with
    /// a `Report`.
    package struct Feed: Hashable, Sendable {
        /// How the activity is split, which is needed to create the partition. Set only if the partition may not exist
        /// yet.
        package var split: AudienceSplit?
        /// The position in the activity's `ChangeLog` just before `changes`. A partition that is further behind skips
        /// ahead to it, and never gets the changes in between.
        package var base: Version = .zero
        /// The next changes that the partition may lack, in order.
        package var changes: [ActivityChange] = []
        /// The events that the partition is to report on.
        package var questions: [EventReference] = []
        package var instance: UInt32 = 1
        /// How many tokens the activity itself and its other partitions have.
        package var otherTokenCount: Int = 0
        /// Whether the partition is to forget the activity.
        package var isOver: Bool = false
        /// Whether the activity's timeline has an entry to come.
        package var hasPendingEntry: Bool = false
        /// Whether `put` serves `instance` (`RunMemory.usesPut`).
        package var usesPut: Bool = false
        /// The activity's runs once `changes` are applied. Nil if it has none, or if further changes follow.
        package var runs: KnownRuns?

        package init() {}

        /// The position of a partition that has applied all of `changes`.
        package var lastPosition: Version { changes.last?.position ?? base }
    }

    /// A partition's progress, counts and event results. It is sent to the activity once all of that is committed.
    package struct Report: Hashable, Sendable {
        /// The `position` of the last `ActivityChange` that the partition has applied; nil if the partition does not
        /// exist.
        package var position: Version?
        /// The partition's newest instance; 0 until it has had an event.
        package var instance: UInt32 = 0
        package var totals = AudienceTotals()
        package var results: [EventReference: EventResult] = [:]

        package init() {}
    }

    package static let questionsMax: Int = 1_024

    /// The key of the partition that sends or receives the message.
    package private(set) var key: Key
    /// The `AudienceSplit.id` of the split that the partition belongs to.
    package private(set) var splitID: Int64
    /// Whether the message is sent through a third node, because the direct link may be down.
    package private(set) var isRelayed: Bool
    package private(set) var feed: Feed?
    package private(set) var report: Report?

    package init(for key: Key, splitID: Int64, isRelayed: Bool = false, feed: Feed? = nil, report: Report? = nil) {
        self.key = key
        self.splitID = splitID
        self.isRelayed = isRelayed
        self.feed = feed
        self.report = report
    }

    package init?(_ bytes: [UInt8]) {
        var name: [UInt8] = []
        var message: PartitionMessage? = nil
        let isValid: Bool = Coder.decode(bytes) { coder in
            Self.codeHead(&name, &coder)
            message = Key(nameBytes: name).map { PartitionMessage(for: $0, splitID: 0) }
            message?.code(&coder)
        }
        guard isValid, let message, message.key.partitionShard != nil else { return nil }
        self = message
    }

    package var bytes: [UInt8] {
        var name: [UInt8] = Array(key.nameBytes)
        var copy: PartitionMessage = self
        return Coder.encode { coder in
            Self.codeHead(&name, &coder)
            copy.code(&coder)
        }
    }

    private static func codeHead(_ name: inout [UInt8], _ coder: inout Coder) {
        coder.version(1)
        coder.bytes(&name, limit: Key.bytesMax)
    }

    private mutating func code(_ coder: inout Coder) {
        coder.field(&splitID)
        coder.field(&isRelayed)
        coder.optional(&feed, blank: Feed()) { feed, coder in
            coder.optional(&feed.split, blank: AudienceSplit()) { $0.code(&$1) }
            feed.base.code(&coder)
            coder.list(&feed.changes, limit: 65_535, smallest: 40, blank: ActivityChange()) { $0.code(&$1) }
            coder.list(&feed.questions, limit: Self.questionsMax, smallest: 12, blank: EventReference()) {
                $0.code(&$1)
            }
            coder.field(&feed.instance)
            coder.count(&feed.otherTokenCount)
            var flags: UInt8 = (feed.isOver ? 1 : 0) | (feed.hasPendingEntry ? 2 : 0) | (feed.usesPut ? 4 : 0)
            coder.field(&flags)
            coder.require(flags < 8)
            feed.isOver = flags & 1 != 0
            feed.hasPendingEntry = flags & 2 != 0
            feed.usesPut = flags & 4 != 0
        }
        coder.optional(&report, blank: Report()) { report, coder in
            coder.optional(&report.position, blank: .zero) { $0.code(&$1) }
            coder.field(&report.instance)
            report.totals.code(&coder)
            var pairs: [(key: EventReference, value: EventResult)] = report.results.sorted {
                ($0.key.instance, $0.key.mark) < ($1.key.instance, $1.key.mark)
            }
            coder.list(&pairs, limit: Self.questionsMax, smallest: 40, blank: (EventReference(), EventResult())) {
                $0.key.code(&$1)
                $0.value.code(&$1)
            }
            report.results = Dictionary(pairs.map { ($0.key, $0.value) }) { first, _ in first }
            report.totals.codeTrailing(&coder)
        }
        if var last = feed, report == nil {
            KnownRuns.code(trailing: &last.runs, &coder)
            feed = last
        }
    }
}
