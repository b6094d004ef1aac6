package import Wire

/// A page of an export or a batch of an import, for the owner of `shard`.
package struct TransferInput: Sendable {
    package enum Operation: Sendable {
        case export(ExportCursor)
        case restore([(line: Int, record: TransferRecord)], ImportOptions)
    }

    package let origin: UInt64
    package let shard: UInt16
    package let operation: Operation

    package init(origin: UInt64, shard: UInt16, _ operation: Operation) {
        self.origin = origin
        self.shard = shard
        self.operation = operation
    }
}

/// The response to a `TransferInput`.
package enum TransferResponse: Hashable, Sendable {
    case page(ExportPage)
    case restored(ImportResult)
}
