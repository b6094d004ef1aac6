import Codes

/// A value that can be encoded in mesh messages.
protocol MeshCoded {
    /// A placeholder value whose fields the decoder overwrites. Creating it must not allocate.
    static var blank: Self { get }
    /// Reads or writes the fields in their order.
    mutating func code(_ coder: inout Coder)
}

extension MeshCoded {
    /// Encodes the value for storage: the format version `form` as one byte, followed by its fields.
    func encoded(form: UInt8) -> [UInt8] {
        Coder.encode { coder in
            coder.version(form)
            coder.coded(self)
        }
    }

    /// Decodes the output of `encoded`. Trailing bytes are an error.
    static func decode(_ bytes: [UInt8], form: UInt8, field: StaticString) -> Result<Self, WireFault> {
        if let first = bytes.first, first != form {
            return .failure(WireFault(.unsupportedVersion, "unknown form", field: field.description))
        }
        var value = blank
        let problem = Coder.problem(decoding: bytes) { coder in
            coder.version(form)
            value.code(&coder)
        }
        return problem.map { .failure($0.fault(in: field)) } ?? .success(value)
    }
}

extension Coder {
    mutating func list<Value: MeshCoded>(_ values: inout [Value], limit: Int, smallest: Int) {
        list(&values, limit: limit, smallest: smallest, blank: .blank) { $0.code(&$1) }
    }

    /// Writes `value` and returns it or, when reading, returns the value that was read.
    @discardableResult mutating func coded<Value: MeshCoded>(_ value: consuming Value) -> Value {
        value.code(&self)
        return value
    }

    mutating func coded<Value: MeshCoded>(_ values: consuming [Value], limit: Int, smallest: Int) -> [Value] {
        list(&values, limit: limit, smallest: smallest)
        return values
    }
}
