/// The sizes that bound the work of one turn. A node uses the defaults. The simulation shrinks them, so that its few
/// keys and tokens reach them too.
package struct TurnLimits: Sendable {
    // MARK: Callers' requests

    /// The most requests that a listener reads in one turn, so that commits and responses are not delayed.
    package var requestsMax: Int = 512
    /// A listener's time limit in one turn, because some requests are slow to lint.
    package var requestNanoseconds: Int64 = 5_000_000
    /// How many requests are read before the clocks are checked again.
    package var requestsPerStep: Int = 16
    /// After a listener has read this many requests, control messages from other nodes are handled again at once.
    package var largeBatch: Int = 64

    // MARK: Data frames from other nodes

    package var dataBytesMax: Int = 2 << 20
    /// The time limit for data frames, because size alone does not show their cost.
    package var dataNanoseconds: Int64 = 20_000_000
    /// After this many forwarded requests a turn reads no more frames, so that commits and responses are not delayed.
    package var forwardsMax: UInt64 = 1_024
    /// How many frames, of about 128 KiB each, are read before waiting control messages are handled again.
    package var framesPerStep: Int = 2

    // MARK: Sending threads

    /// Offers for a larger audience have their own queue, which those of other keys overtake.
    package var smallAudienceMax: Int = 4_096
    /// The most offers that are posted at once.
    package var pieceMax: Int = 4_096
    package var piecesPerTurn: Int = 16
    /// Offers for large audiences are held back while a sending thread's mailbox has this many. That bounds its turns,
    /// and also the core's, which handle the reports about those offers.
    package var largeOffersMax: Int = 16_384
    /// The size of a large audience's pieces in short turns.
    package var shortPieceMax: Int = 2_048
    /// A turn handles at least this many reports if there are any, which is a few milliseconds of work.
    package var reportsMin: Int = 512

    // MARK: Between turns

    /// Turns are spaced only if this many had requests while `TurnSpacing` measured, or too few would be saved.
    package var spacedTurnsMin: Int = 60
    /// The longest sleep, which bounds the delay of work that has no deadline. With nil the thread may sleep for any
    /// time, so a long gap between turns does not count as a pause of the process.
    package var sleepMillisecondsMax: Int64? = 250

    package init() {}
}
