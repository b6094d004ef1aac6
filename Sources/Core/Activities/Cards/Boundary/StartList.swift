package import CarillonActivityTypes

/// A read-only view of an instance's start records, one for each device, oldest first. Do not keep it, or the next
/// change copies the whole `StartLedger`.
package struct StartList: RandomAccessCollection {
    private let ledger: StartLedger

    init(_ ledger: StartLedger) { self.ledger = ledger }

    package var instance: UInt32 { ledger.instance }
    package var startIndex: Int { 0 }
    package var endIndex: Int { ledger.count }

    package subscript(ordinal: Int) -> ActivityStart {
        let status: StoredStatus = ledger.status(at: ordinal)
        let isHidden: Bool = status.marks.contains(.elsewhere)
        return ActivityStart(
            name: isHidden ? DeviceName(app: ledger.app, user: [], device: []) : ledger.device(at: ordinal),
            instance: instance, state: status.state, sinceMilliseconds: status.since,
            reason: status.failureReason)
    }

    package func start(on device: DeviceName) -> ActivityStart? {
        ledger.ordinal(of: device).map { self[$0] }.flatMap { $0.name.isNamed ? $0 : nil }
    }

    /// The devices of the last `count` records whose user and device ID are wanted. Only those are copied.
    package func devices(
        amongLast count: Int, where isWanted: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
    ) -> [DeviceName] {
        indices.suffix(count).filter { ledger.withName(at: $0, isWanted) }.map { self[$0].name }
    }
}
