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

/// A member is length-prefixed, because it is the structure most likely to gain fields in later versions.
extension Member: MeshCoded {
    /// A member for a `Coder` to fill in.
    public static var blank: Self { Self(id: .none, incarnation: .blank, name: "", control: "", data: "") }

    mutating func code(_ coder: inout Coder) {
        coder.nested { coder in
            id.code(&coder)
            incarnation.code(&coder)
            coder.text(&name, limit: Self.nameBytesMax)
            coder.text(&zone, limit: Self.nameBytesMax)
            coder.field(&weight)
            coder.text(&control, limit: Self.endpointBytesMax)
            coder.text(&data, limit: Self.endpointBytesMax)
            coder.text(&producers, limit: Self.endpointBytesMax)
            coder.field(&minor)
            codeMarks(&coder)
            coder.field(&mark)
        }
    }

    /// Reads or writes the byte of `marks`.
    public mutating func codeMarks(_ coder: inout Coder) {
        var byte = marks
        coder.field(&byte)
        coder.require(Self.areMarks(byte))
        marks = byte
    }
}

extension MemberUpdate: MeshCoded {
    /// Fewest bytes of an update: a verdict.
    static let smallest = 1 + 16 + 12 + 16

    static var blank: Self { .alive(.blank) }

    mutating func code(_ coder: inout Coder) {
        guard coder.isReading else { return write(to: &coder) }
        switch coder.readChoice(blank: MemberState.alive) {
        case .alive: self = .alive(coder.read())
        case let state: self = .verdict(state, node: coder.read(), incarnation: coder.read(), by: coder.read())
        }
    }

    private func write(to coder: inout Coder) {
        switch self {
        case .alive(let member):
            coder.write(MemberState.alive.rawValue)
            coder.write(member)
        case .verdict(let state, let node, let incarnation, let by):
            coder.write(state.rawValue)
            coder.write(node)
            coder.write(incarnation)
            coder.write(by)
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
