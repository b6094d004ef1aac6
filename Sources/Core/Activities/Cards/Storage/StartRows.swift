import CarillonActivityTypes
import CarillonCoreTypes
import CarillonKeys
import CarillonPrimitives
import Wire

/// The key of a row of kind `startPlan`.
struct StartRowKey: Hashable {
    /// What the row holds: the instance's first start, a later start, a page's device names or states, a
    /// `FormerStart` or an `UnsentFallback`. Raw values are on disk.
    enum Part: UInt8 {
        case anchor = 1, request = 2, names = 3, states = 4, formerStart = 5, fallback = 6
    }

    /// The activity's `Key.nameBytes`.
    var activity: [UInt8] = []
    var plan: UInt64 = 0
    var part: Part = .anchor
    /// The `StoredEvent.originalSequence` of the start that the row holds, or the number of its page of start records.
    var number: UInt64 = 0

    var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.bytes(&activity, limit: 400)
        coder.field(&plan)
        coder.choice(&part)
        coder.field(&number)
    }
}

extension StartRowKey {
    init?(_ bytes: [UInt8]) {
        self.init()
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
    }

    init(_ plan: StartPlan, _ part: Part, _ number: UInt64) {
        self.init(activity: plan.keyState.rowKey, plan: plan.id, part: part, number: number)
    }

    init(_ request: StartRequest) {
        self.init(
            request.plan, request === request.plan.anchor ? .anchor : .request, request.storedEvent.originalSequence)
    }
}

struct StartRequestRow {
    private var recordBytes: [UInt8] = []
    private(set) var targets = StartTargets()
    private(set) var outcome: EventOutcome = .accepted
    private(set) var channelsMax: Int = 0

    init(_ record: EventRecord, _ targets: StartTargets, _ outcome: EventOutcome, channelsMax: Int) {
        var record = record
        var none = RecentEvents()
        recordBytes = record.moveIntoRow(.record, key: [], recent: &none).bytes
        self.targets = targets
        self.outcome = outcome
        self.channelsMax = channelsMax
    }

    init?(_ bytes: [UInt8]) {
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
    }

    var record: EventRecord? {
        EventRecord.decode(RowContent(kind: StoredKind.record.rawValue, bytes: recordBytes, keyCount: 0))?.record
    }

    var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        let most = Int(UInt16.max)
        coder.version(1)
        let kind = coder.coded(outcome.code)
        let reason = coder.coded(Array(outcome.reason.utf8.prefix(RecentEvents.reasonBytesMax)), limit: most)
        guard let known = EventOutcome(code: kind, reason: reason) else { return coder.refuse() }
        outcome = known
        channelsMax = Int(coder.coded(Int64(channelsMax)))
        coder.bytes(&recordBytes, limit: most)
        targets.code(&coder)
    }
}

/// The two rows of a page of start records.
enum StartPageRows {
    /// Where a record's user and device lie in the row of names.
    typealias NameRanges = (user: Range<Int>, device: Range<Int>)

    static func encodeNames(_ ordinals: Range<Int>, of ledger: StartLedger) -> [UInt8] {
        Coder.encode(capacity: 96 * ordinals.count) { coder in
            _ = codeHead(ordinals.count, &coder)
            for ordinal in ordinals { _ = ledger.withName(at: ordinal) { codeName($0, $1, &coder) } }
        }
    }

    static func decodeNames(_ bytes: [UInt8]) -> [NameRanges]? {
        let none = UnsafeRawBufferPointer(start: nil, count: 0)
        var names: [NameRanges] = []
        let isValid = Coder.decode(bytes) { coder in
            for _ in 0..<codeHead(0, &coder) { names.append(codeName(none, none, &coder)) }
        }
        return isValid ? names : nil
    }

    /// Encodes a page's statuses and cards. Where they are needed, it adds when each wait for an update token began,
    /// when each card has stopped, and which channel each card follows.
    static func encodeStates(_ ordinals: Range<Int>, of ledger: StartLedger) -> [UInt8] {
        var states = ordinals.map(ledger.status)
        let latest: WallTime = states.reduce(.zero) { max($0, $1.since) }
        let hasChannels: Bool = states.contains { !$0.reason.isEmpty && !$0.state.hasFailed }
        let hasStops: Bool = hasChannels || states.contains { $0.hasStopped && $0.since < latest }
        let hasWaits: Bool = hasStops || states.contains { $0.awaitsToken && latest - $0.since >= 1_000 }
        var cards: [StoredCard?] = ledger.hasCards ? ordinals.map(ledger.storedCard) : []
        return Coder.encode(capacity: 16 + 2 * ordinals.count + 4 * cards.count) { coder in
            code(&states, &coder)
            if !cards.isEmpty || hasWaits { StoredCard.code(&cards, &coder) }
            if hasWaits { codeWaits(&states, &coder) }
            if hasStops { codeStops(&states, &coder) }
            if hasChannels { codeChannels(&states, &coder) }
        }
    }

    static func decodeStates(_ bytes: [UInt8]) -> (states: [StoredStatus], cards: [StoredCard?])? {
        var states: [StoredStatus] = []
        var cards: [StoredCard?] = []
        let isValid = Coder.decode(bytes) { coder in
            code(&states, &coder)
            guard coder.remaining > 0 else { return }
            StoredCard.code(&cards, &coder)
            let hasWaits: Bool = coder.remaining > 0
            coder.require(cards.count == states.count || cards.isEmpty && hasWaits)
            if hasWaits { codeWaits(&states, &coder) }
            if coder.remaining > 0 { codeStops(&states, &coder) }
            if coder.remaining > 0 { codeChannels(&states, &coder) }
        }
        return isValid ? (states, cards) : nil
    }

    private static func codeHead(_ count: Int, _ coder: inout Coder) -> Int {
        coder.version(1)
        return coder.coded(count: count, limit: StartPages.recordsMax, smallest: 2)
    }

    private static func codeName(
        _ user: UnsafeRawBufferPointer, _ device: UnsafeRawBufferPointer, _ coder: inout Coder
    ) -> NameRanges {
        let first = coder.place(of: user, limit: DeviceName.bytesMax, prefix: .oneByte)
        return (first, coder.place(of: device, limit: DeviceName.bytesMax, prefix: .oneByte))
    }

    /// Codes when each wait for a token began, in seconds before the page's latest time, so a new owner continues it.
    private static func codeWaits(_ states: inout [StoredStatus], _ coder: inout Coder) {
        let latest: WallTime = states.reduce(.zero) { max($0, $1.since) }
        for index in states.indices where states[index].awaitsToken {
            var seconds = UInt64(clamping: (latest &- states[index].since) / 1_000)
            coder.scaled(&seconds)
            states[index].since = latest - 1_000 * Int64(min(seconds, UInt64(latest.seconds)))
        }
    }

    /// Codes when each card has stopped, which tells whether a list or a sign-in came after that.
    private static func codeStops(_ states: inout [StoredStatus], _ coder: inout Coder) {
        for index in states.indices where states[index].hasStopped { coder.time(&states[index].since) }
    }

    /// Codes the `ChannelLabel` of each card. A page whose cards all follow the first channel does without.
    private static func codeChannels(_ states: inout [StoredStatus], _ coder: inout Coder) {
        for index in states.indices where !states[index].state.hasFailed { codeReason(&states[index], &coder) }
    }

    private static func codeReason(_ status: inout StoredStatus, _ coder: inout Coder) {
        let limit: Int = RecentEvents.reasonBytesMax
        let reason: [UInt8] = coder.coded(Array(status.reason.utf8.prefix(limit)), limit: limit, prefix: .oneByte)
        if coder.isReading { status.reason = String(decoding: reason, as: UTF8.self) }
    }

    /// Encodes or decodes a page's statuses. Only failed starts keep their own time, because it decides whether they
    /// are retried. The others are decoded with the page's latest time.
    private static func code(_ states: inout [StoredStatus], _ coder: inout Coder) {
        coder.version(1)
        var latest: WallTime = states.reduce(.zero) { max($0, $1.since) }
        coder.time(&latest)
        let blank = StoredStatus(state: .unknown, since: latest)
        coder.list(&states, limit: StartPages.recordsMax, smallest: 2, blank: blank) { status, coder in
            coder.choice(&status.state)
            coder.field(&status.marks.rawValue)
            guard status.state.hasFailed else { return }
            coder.time(&status.since)
            codeReason(&status, &coder)
        }
    }
}
