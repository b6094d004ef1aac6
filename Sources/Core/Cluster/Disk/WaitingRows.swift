import CarillonCoreTypes
import CarillonMembership

/// Rows that wait until the disk takes writes again. Only the newest value of each is kept, to limit memory.
struct WaitingRows: Sendable {
    private struct Place: Hashable, Sendable {
        var kind: StoredKind
        var key: [UInt8]
    }

    private var places: [Place: Int] = [:]
    /// One write for each row. Their order is irrelevant, since they become durable together.
    private(set) var writes: [StoreWrite] = []
    /// The approximate memory used by the rows.
    private(set) var byteCount = 0

    var isEmpty: Bool { writes.isEmpty }

    /// Adds writes that are newer than the waiting ones, and so replace any waiting value of the same row.
    mutating func add(_ later: [StoreWrite]) {
        for write in later {
            let place = Place(kind: write.kind, key: write.key)
            if let known = places[place] {
                byteCount += Self.size(write) - Self.size(writes[known])
                writes[known] = write
            } else {
                append(write, place)
            }
        }
    }

    /// Adds writes, oldest first, that are older than the waiting ones. A row that is already waiting keeps its value.
    mutating func add(earlier: [StoreWrite]) {
        for write in earlier.reversed() {
            let place = Place(kind: write.kind, key: write.key)
            if places[place] == nil { append(write, place) }
        }
    }

    private mutating func append(_ write: StoreWrite, _ place: Place) {
        places[place] = writes.count
        writes.append(write)
        byteCount += Self.size(write)
    }

    private static func size(_ write: StoreWrite) -> Int { 2 * write.key.count + (write.value?.count ?? 0) + 128 }
}
