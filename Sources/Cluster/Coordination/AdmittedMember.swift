public import Wire

/// A member as the cluster state knows it.
public struct AdmittedMember: Hashable, Sendable {
    /// A small number unique to this member. Numbers are reused only after all 65,534 have been assigned.
    public var number: UInt16
    /// The run of the node that its shards' epochs belong to. Only this run is granted leases.
    public var generation: UInt64
    /// The member's latest description of itself. Use `generation`, not the incarnation in here, for its current run.
    public var member: Member
    /// It was removed for good: this identity never comes back.
    public var isRemoved: Bool

    /// The newest run and mark that its data directory is known to have had.
    public var mark: Incarnation {
        max(Incarnation(generation: generation), member.directoryMark)
    }

    /// It takes shards: it was not removed and does not leave for good.
    public var takesShards: Bool { !isRemoved && member.weight > 0 }
    /// It wants to leave for good: its copies are replaced, then it is removed.
    public var leaves: Bool { !isRemoved && member.isLeaving }

    /// The stored form.
    func write(into row: inout RowWriter) {
        row.short(number)
        row.long(generation)
        row.flag(isRemoved)
        member.write(into: &row)
    }

    /// Makes a member.
    init(number: UInt16, generation: UInt64, member: Member, isRemoved: Bool = false) {
        self.number = number
        self.generation = generation
        self.member = member
        self.isRemoved = isRemoved
    }

    /// Reads the stored form; nil when the bytes are malformed.
    init?(from row: inout RowReader) {
        guard let number = row.short(), let generation = row.long(), let isRemoved = row.flag(),
            let member = Member(from: &row)
        else { return nil }
        self.init(number: number, generation: generation, member: member, isRemoved: isRemoved)
    }
}

extension NodeID {
    func write(into row: inout RowWriter) {
        row.long(high)
        row.long(low)
    }

    init?(from row: inout RowReader) {
        guard let high = row.long(), let low = row.long() else { return nil }
        self.init(high: high, low: low)
    }
}

extension Member {
    /// The form in the coordinator's log; the counter of the incarnation is not in it.
    func write(into row: inout RowWriter) {
        id.write(into: &row)
        row.long(incarnation.generation)
        for text in [name, zone, control, data, producers] { row.string(Array(text.utf8)) }
        row.short(weight)
        row.byte(minor)
        row.byte(marks)
        row.word(mark)
    }

    /// Reads that form; nil when the bytes are malformed.
    init?(from row: inout RowReader) {
        func text(_ limit: Int) -> String? {
            row.string(limit: limit).flatMap { String(validating: $0, as: UTF8.self) }
        }
        guard let id = NodeID(from: &row), let generation = row.long(), let name = text(Self.nameBytesMax),
            let zone = text(Self.nameBytesMax), let control = text(Self.endpointBytesMax),
            let data = text(Self.endpointBytesMax), let producers = text(Self.endpointBytesMax),
            let weight = row.short(), let minor = row.byte(), let marks = row.byte(),
            Self.areMarks(marks), let mark = row.word()
        else { return nil }
        self.init(
            id: id, incarnation: Incarnation(generation: generation), name: name, zone: zone, weight: weight,
            control: control, data: data, producers: producers, minor: minor)
        self.marks = marks
        self.mark = mark
    }

    /// The generation and mark that the member reports for its data directory.
    var directoryMark: Incarnation { Incarnation(generation: incarnation.generation, counter: mark) }

    /// Whether the two descriptions differ in anything but the incarnation.
    func describesOtherwise(than other: Member) -> Bool {
        var same = other
        same.incarnation = incarnation
        return same != self
    }
}
