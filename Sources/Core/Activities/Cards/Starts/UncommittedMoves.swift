import CarillonActivityTypes
import CarillonPrimitives

/// The records that were started under a phone's new name, before the registry had committed its move to that name.
///
/// A failover of the registry can take such a move back. The phone then has its former name again, which has no record
/// and no link to the new one, and would get its first start a second time. Nothing here is stored.
struct UncommittedMoves {
    /// Positions in the ledger, by the hash of a former name, so that an erasure finds no name here.
    private var started: [Int: Int] = [:]

    var isEmpty: Bool { started.isEmpty }

    mutating func link(_ former: DeviceName, toRecord ordinal: Int) { started[former.hashValue] = ordinal }

    func record(movedFrom former: DeviceName) -> Int? { isEmpty ? nil : started[former.hashValue] }
}
