/// The mesh encoding of members and of gossip about them.
extension NodeID: MeshCoded {
    static var blank: Self { .none }

    /// Reads or writes the 16 bytes.
    public mutating func code(_ coder: inout Coder) {
        coder.field(&high)
        coder.field(&low)
    }
}

extension Incarnation: MeshCoded {
    static var blank: Self { Self(generation: 0) }

    /// Reads or writes the generation and the counter.
    public mutating func code(_ coder: inout Coder) {
        coder.field(&generation)
        coder.field(&counter)
    }
}

/// The mesh encoding of a member. It is length-prefixed, so that later versions can append fields.
extension Member: MeshCoded {
    /// A member for a `Coder` to fill in.
    public static let blank = Self(id: .none, incarnation: .blank, name: "", control: "", data: "")

    mutating func code(_ coder: inout Coder) {
        var texts = texts
        defer { if coder.isReading { self.texts = texts } }
        coder.nested { coder in
            id.code(&coder)
            incarnation.code(&coder)
            coder.text(&texts.name, limit: Self.nameBytesMax)
            coder.text(&texts.zone, limit: Self.nameBytesMax)
            coder.field(&weight)
            coder.text(&texts.control, limit: Self.endpointBytesMax)
            coder.text(&texts.data, limit: Self.endpointBytesMax)
            coder.text(&texts.producers, limit: Self.endpointBytesMax)
            coder.field(&minor)
            codeMarks(&coder)
            coder.field(&mark)
        }
    }

    /// Reads or writes `marks`, the byte that packs the member's status flags and disk state.
    public mutating func codeMarks(_ coder: inout Coder) {
        var byte = marks
        coder.field(&byte)
        coder.require(Self.areMarks(byte))
        marks = byte
    }
}

extension MemberUpdate: MeshCoded {
    /// The size in bytes of the smallest encoded `MemberUpdate`, which is a `.verdict`.
    static let smallest = 1 + 16 + 12 + 16

    static var blank: Self { .alive(.blank) }

    mutating func code(_ coder: inout Coder) {
        var state = MemberState.alive
        if case .verdict(let said, _, _, _) = self { state = said }
        coder.choice(&state)
        if coder.isReading, state != .alive { self = .verdict(state, node: .blank, incarnation: .blank, by: .blank) }
        switch self {
        case .alive(let member): self = .alive(coder.coded(member))
        case .verdict(_, let node, let incarnation, let by):
            self = .verdict(state, node: coder.coded(node), incarnation: coder.coded(incarnation), by: coder.coded(by))
        }
    }
}

extension MemberRow: MeshCoded {
    static var blank: Self { Self(member: .blank, state: .alive) }

    mutating func code(_ coder: inout Coder) {
        coder.choice(&state)
        member.code(&coder)
    }
}
