import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
package import CarillonPrimitives
package import CarillonRows
package import Wire

/// A registered update token. Its destination points into its stored row, from which it also reads its user, its device
/// and its time.
package final class TokenEntry: Subscriber {
    /// A token's fields that are not in its row. All tokens of a producer share one `Notes`, until a token changes a
    /// field and gets its own copy.
    package final class Notes {
        package struct Fields {
            let producer: [UInt8]
            /// When the token was first registered. Nil until a second registration overwrites that time in its row.
            var followsSinceMilliseconds: WallTime?
            var disputedSequence: UInt64 = 0
            var rejection: RejectionRecord?

            package init(
                producer: [UInt8], followsSinceMilliseconds: WallTime? = nil, disputedSequence: UInt64 = 0,
                rejection: RejectionRecord? = nil
            ) {
                self.producer = producer
                self.followsSinceMilliseconds = followsSinceMilliseconds
                self.disputedSequence = disputedSequence
                self.rejection = rejection
            }

            var arePlain: Bool { followsSinceMilliseconds == nil && disputedSequence == 0 && rejection == nil }
        }

        let fields: Fields
        /// The producer's shared `Notes` that this is a changed copy of; nil if this is the shared one.
        let original: Notes?

        package init(_ fields: Fields, original: Notes? = nil) {
            self.fields = fields
            self.original = original
        }
    }

    /// The activity that the token subscribes to. The two form a reference cycle, which `TokenTable` breaks.
    package let keyState: KeyState
    private var notes: Notes

    /// `destination` must point into the token's row (`Destination.moved(into:)`).
    package init(_ destination: Destination, instance: UInt32, of keyState: KeyState, notes: Notes) {
        self.keyState = keyState
        self.notes = notes
        super.init(destination, instance: instance, since: keyState.offerCount)
    }

    /// The token's encoded row, whose bytes the shard's table shares.
    package var stored: RowContent {
        RowContent(
            kind: StoredKind.token.rawValue, storage: destination.storage, keyCount: destination.addressRange.upperBound
        )
    }

    /// Makes the token use the bytes of `row`, so that its own copy can be freed. Does nothing unless `row` equals
    /// `stored`.
    package func move(intoEqual row: RowContent) {
        if row == stored { destination = destination.moved(into: row) }
    }

    /// The row's fields. Each call decodes them.
    package var row: TokenRow {
        guard var row = TokenRow(stored) else { preconditionFailure("a token is made of a row that can be read") }
        row.producer = producer
        return row
    }

    /// When the token was last registered. `followsSinceMilliseconds` is when it was first registered.
    package var registeredAtMilliseconds: WallTime { row.registeredAtMilliseconds }
    package var followsSinceMilliseconds: WallTime { notes.fields.followsSinceMilliseconds ?? registeredAtMilliseconds }

    /// When the token stops waiting for its run; nil if it does not wait.
    package var awaitsRunUntil: WallTime? {
        row.awaitsRun ? followsSinceMilliseconds + TokenPlacement.waitMilliseconds : nil
    }

    /// The producer that registered the token; empty if the token was loaded from its row.
    package var producer: [UInt8] { notes.fields.producer }

    package var owner: TokenOwner {
        let row = row
        return TokenOwner(keyState: keyState, instance: row.instance, user: row.user, device: row.device)
    }

    /// Whether APNs has accepted a push for the token.
    package var wasServed: Bool { registrant == 0 }

    package func setServed(_ wasServed: Bool) { registrant = wasServed ? 0 : StartTime.number(of: producer) }

    /// Sets the token's registration time to now, and its environment, run and label if they are given. Reports from
    /// APNs that the token was dead at an earlier time then no longer apply.
    package func renew(now: Moment, environment: Destination.Environment?, run: UInt64?, label: TokenRow.Label?) {
        var row = row
        // A label belongs to its run, so only a token that stays with its run may keep the one that it has.
        let staysWithRun: Bool = run == nil || run == row.run
        let keepsLabel: Bool = label == nil && staysWithRun
        if !keepsLabel { row.label = label }
        updateNotes {
            $0.followsSinceMilliseconds = followsSinceMilliseconds
            $0.disputedSequence = 0
        }
        if row.source != nil { row.firstRegisteredAt = row.firstRegisteredAt ?? row.registeredAtMilliseconds }
        row.registeredAtMilliseconds = max(row.registeredAtMilliseconds, now.wall)
        row.environment = environment ?? row.environment
        row.run = run ?? row.run
        destination = destination.moved(into: row.stored(key: stored.key)).with(row.environment)
    }

    package func markReplaced() {
        var row = row
        row.isReplaced = true
        destination = destination.moved(into: row.stored(key: stored.key))
    }

    /// The token's user and device, read from its row without decoding the rest. It is cheap enough for a pass over a
    /// whole audience.
    package var deviceParts: (user: ArraySlice<UInt8>, device: ArraySlice<UInt8>) {
        let bytes: [UInt8] = destination.storage.array
        let activity: Range<Int> = bytes.field(at: destination.addressRange.upperBound + 1)
        let user = bytes.field(at: activity.upperBound + MemoryLayout<UInt32>.size + MemoryLayout<Int64>.size)
        return (bytes[user], bytes[bytes.field(at: user.upperBound)])
    }

    // MARK: What few tokens have

    /// The key's `lastSequence` when APNs first reported the token dead as of a time before its registration, which
    /// makes the report doubtful. 0 if there was no such report.
    package var disputedSequence: UInt64 {
        get { notes.fields.disputedSequence }
        set { updateNotes { $0.disputedSequence = newValue } }
    }

    /// The token's earlier refusal, while it is on trial: taken out of quarantine to test whether APNs accepts it.
    package var rejection: RejectionRecord? {
        get { notes.fields.rejection }
        set { updateNotes { $0.rejection = newValue } }
    }

    private func updateNotes(_ change: (inout Notes.Fields) -> Void) {
        var fields = notes.fields
        change(&fields)
        let shared = notes.original ?? notes
        // Go back to the shared `Notes` when nothing differs, because all of an app's tokens may have had a copy for a
        // retry.
        notes = fields.arePlain ? shared : Notes(fields, original: shared)
    }
}

/// Identifies the device that has an update token for one instance of an activity. A new token with the same
/// `TokenOwner` replaces the old one.
package struct TokenOwner: Hashable {
    package var keyState: KeyState
    package var instance: UInt32
    package var user: [UInt8]
    package var device: [UInt8]

    package init(keyState: KeyState, instance: UInt32, user: [UInt8], device: [UInt8]) {
        self.keyState = keyState
        self.instance = instance
        self.user = user
        self.device = device
    }
}
