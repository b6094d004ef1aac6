import CarillonActivityTypes
import CarillonCoreTypes
import CarillonKeys
import CarillonRows
package import Wire

/// The key of a row of kind `split`.
struct SplitRowKey {
    /// What the row holds. Raw values are on disk.
    enum Part: UInt8 {
        /// The `AudienceSplit`, which is written once.
        case layout = 1
        case progress = 2
        /// An `ActivityChange` that a partition may lack.
        case change = 3
    }

    var part: Part = .layout
    var position: Version = .zero
    /// The `Key.nameBytes` of the activity or partition.
    var name: [UInt8] = []

    var bytes: [UInt8] {
        var key: SplitRowKey = self
        return Coder.encode { key.code(&$0) }
    }

    /// Encodes the value of a `split` row: the layout version, and then whatever `fields` writes.
    static func value(_ fields: (inout Coder) -> Void) -> [UInt8] {
        Coder.encode { coder in
            coder.version(StoredKind.split.newestLayout)
            fields(&coder)
        }
    }

    mutating func code(_ coder: inout Coder) {
        coder.choice(&part)
        if part == .change { position.code(&coder) }
        coder.bytes(&name, limit: Key.bytesMax)
    }
}

/// How far one part of a split activity has come.
struct SplitProgress {
    /// The position of the last `ActivityChange` that the activity has made, or that the partition has applied.
    var position: Version = .zero
    /// Whether the activity is being forgotten.
    var isOver: Bool = false

    mutating func code(_ coder: inout Coder) {
        position.code(&coder)
        coder.field(&isOver)
    }
}

extension WriteBuffer {
    /// Writes a row of a part of a split activity, or deletes it if there are no `fields`.
    func write(
        _ part: SplitRowKey.Part, at position: Version = .zero, of keyState: KeyState,
        fields: ((inout Coder) -> Void)?
    ) {
        let key = SplitRowKey(part: part, position: position, name: keyState.rowKey)
        write(keyState, .split, key.bytes, fields.map { SplitRowKey.value($0) })
    }

    func write(_ progress: SplitProgress, of keyState: KeyState) {
        var progress: SplitProgress = progress
        write(.progress, of: keyState) { progress.code(&$0) }
    }

    func write(_ split: AudienceSplit, of keyState: KeyState) {
        var split: AudienceSplit = split
        write(.layout, of: keyState) { split.code(&$0) }
    }

    func deleteSplit(of keyState: KeyState) {
        write(.layout, of: keyState, fields: nil)
        write(.progress, of: keyState, fields: nil)
    }
}

/// The rows of split activities, which can be applied only after all records are loaded.
package struct StagedSplits {
    struct Rows {
        let shard: UInt16
        var split: AudienceSplit?
        var progress = SplitProgress()
        var changes: [ActivityChange] = []
    }

    private var byName: [[UInt8]: Rows] = [:]

    package init() {}

    var all: [(key: [UInt8], value: Rows)] { byName.sorted { $0.key.lexicographicallyPrecedes($1.key) } }

    /// Decodes a row of kind `split`, and keeps it for later. Returns false if it is corrupt or of an unknown app.
    package mutating func add(_ row: RowContent, in shard: UInt16, apps: [String: UInt16]) -> Bool {
        var key = SplitRowKey()
        guard Coder.decode(row.key, { key.code(&$0) }), let name = Key(nameBytes: key.name), apps[name.app] != nil
        else { return false }
        var split = AudienceSplit()
        var progress = SplitProgress()
        var change = ActivityChange()
        let isValid: Bool = Coder.decode(row.value ?? []) { coder in
            coder.version(StoredKind.split.newestLayout)
            switch key.part {
            case .layout: split.code(&coder)
            case .progress: progress.code(&coder)
            case .change: change.code(&coder)
            }
        }
        guard isValid else { return false }
        switch key.part {
        case .layout: byName[key.name, default: Rows(shard: shard)].split = split
        case .progress: byName[key.name, default: Rows(shard: shard)].progress = progress
        case .change: byName[key.name, default: Rows(shard: shard)].changes.append(change)
        }
        return true
    }
}
