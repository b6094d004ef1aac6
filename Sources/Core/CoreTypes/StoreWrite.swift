/// One row to be written; all rows of a batch become durable together.
package struct StoreWrite: Hashable, Sendable {
    /// What the row holds.
    package let kind: StoredKind
    /// Identifies the row within its kind.
    package let key: [UInt8]
    /// The new value; nil deletes the row.
    package let value: [UInt8]?

    /// Creates a write. A nil `value` deletes the row.
    package init(kind: StoredKind, key: [UInt8], value: [UInt8]?) {
        self.kind = kind
        self.key = key
        self.value = value
    }
}
