package import Wire

/// A member as the cluster state knows it.
package struct EnrolledMember: Hashable, Sendable {
    /// A small number unique to this member. Numbers are reused only after all 65,534 have been assigned.
    package var number: UInt16
    /// The generation of the member's current run, as the log records it. Only that run is granted leases.
    package var generation: UInt64
    /// The member's latest description of itself. Use `generation`, not the incarnation in here, for its current run.
    package var member: Member
    /// Whether the member was removed for good. Its identity never comes back.
    package var isRemoved: Bool
    /// Whether the member was removed only because its node joined with another data directory. Such a node may rejoin
    /// by itself, unlike one that an admin has removed. Snapshots store it apart, like `override`.
    package var isReplaced: Bool = false
    /// An admin's drain or weight for the member. Snapshots store it apart from the other fields, so that release 0.2
    /// can still read those.
    package var override = MemberOverride()

    /// The member's weight in the placement: 0 if it is leaving, else an admin's override or the configured weight.
    /// Draining does not change it; see `takesShards`.
    package var weight: UInt16 { member.isLeaving ? 0 : override.weight ?? member.weight }

    /// The newest mark that the log has for the member's data directory. A *mark* is a generation and a counter that
    /// the node keeps advancing, so that an old copy of the directory can be recognised. See `DirectoryCheck`.
    package var mark: Incarnation {
        max(Incarnation(generation: generation), member.directoryMark)
    }

    /// Whether the member may hold shards: it was neither removed nor drained, and its weight is above 0.
    package var takesShards: Bool { !isRemoved && !override.isDrained && weight > 0 }
    /// Whether the member wants to leave permanently. Its replicas are rebuilt elsewhere, and then it is removed.
    package var leaves: Bool { !isRemoved && member.isLeaving }

    /// Encodes or decodes every field but `override` and `isReplaced`, for a snapshot.
    mutating func code(_ coder: inout Coder) {
        coder.field(&number)
        coder.field(&generation)
        coder.field(&isRemoved)
        member.codeStored(&coder)
    }

    init(number: UInt16, generation: UInt64, member: Member, isRemoved: Bool = false) {
        self.number = number
        self.generation = generation
        self.member = member
        self.isRemoved = isRemoved
    }
}

extension Member {
    /// Encodes or decodes the member for the Raft log and its snapshots, without the incarnation's counter.
    mutating func codeStored(_ coder: inout Coder) {
        id.code(&coder)
        coder.field(&incarnation.generation)
        coder.text(&name, limit: Self.nameBytesMax)
        coder.text(&zone, limit: Self.nameBytesMax)
        coder.text(&control, limit: Self.endpointBytesMax)
        coder.text(&data, limit: Self.endpointBytesMax)
        coder.text(&producers, limit: Self.endpointBytesMax)
        coder.field(&weight)
        coder.field(&minor)
        codeMarks(&coder)
        coder.field(&mark)
    }

    /// The mark that the member reports for its data directory: its generation and the counter `mark`. See
    /// `DirectoryCheck`.
    package var directoryMark: Incarnation { Incarnation(generation: incarnation.generation, counter: mark) }

    /// Whether the two descriptions differ in anything but the incarnation.
    func describesOtherwise(than other: Member) -> Bool {
        var same = other
        same.incarnation = incarnation
        return same != self
    }
}
