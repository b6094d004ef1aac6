import Wire

/// Orders changes to devices among themselves and against `register`, `unregister` and `forget`. Without it, a retried
/// registration could undo a sign-out.
struct DeviceOrder {
    /// What a request changes.
    struct Footprint: Sendable {
        fileprivate var isDeviceRequest: Bool = false
        /// Users, devices without a user, and tokens. Nil if the request may change anything.
        fileprivate var subjects: [[UInt8]]?

        /// Nil for a request that changes no device or token.
        init?(_ message: ProducerMessage) {
            switch message {
            case .register(let change), .unregister(let change):
                subjects = [Array((change.user.isEmpty ? change.device : change.user).utf8), change.token.digits]
            case .forget: break
            case .devices(let request) where !request.isReadOnly:
                if case .operate(_, let operation) = request.action, operation.isIncidentCommand { return nil }
                isDeviceRequest = true
                // A removal without a user can match any user's device. Batches are not compared line by line.
                if !request.user.isEmpty {
                    subjects = [request.user, request.device].filter { !$0.isEmpty }.map { Array($0.utf8) }
                }
                guard case .update(let lines) = request.action, lines.count == 1,
                    let line = try? DeviceLine(lines[0] ?? [])
                else { return }
                subjects = [line.user.isEmpty ? line.device : line.user] + line.tokens.map(\.digits)
            default: return nil
            }
        }
    }

    private struct Changes {
        private var subjects: Set<[UInt8]> = []
        private var coversAll: Bool = false

        func overlaps(_ footprint: Footprint) -> Bool {
            coversAll || !subjects.isEmpty && footprint.subjects?.contains(where: subjects.contains) ?? true
        }

        mutating func add(_ footprint: Footprint) {
            if let more = footprint.subjects { subjects.formUnion(more) } else { coversAll = true }
        }
    }

    private var devices = Changes()
    private var others = Changes()

    /// Adds the next request, and returns whether it is free of conflicts with those before it.
    mutating func add(_ footprint: Footprint?) -> Bool {
        guard let footprint else { return true }
        let isFree = !devices.overlaps(footprint) && !(footprint.isDeviceRequest && others.overlaps(footprint))
        if footprint.isDeviceRequest { devices.add(footprint) } else { others.add(footprint) }
        return isFree
    }
}
