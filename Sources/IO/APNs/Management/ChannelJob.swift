internal import CarillonDelivery
import CarillonPrimitives
internal import Codes
internal import LiveActivity

/// One channel operation (create, read, delete or list) that a caller waits for, with the state of its attempts.
struct ChannelJob: Sendable {
    typealias Completion = CheckedContinuation<Result<ChannelAnswer, Fault>, Never>

    let operation: ChannelOperation
    let app: UInt16
    /// When the caller must have a result.
    let deadlineMilliseconds: BootTime
    /// Returns the result to the waiting caller. It must be resumed exactly once.
    let completion: Completion
    /// When the current attempt times out.
    var respondByMilliseconds = BootTime.distantFuture
    /// The earlier of the two deadlines, at which a request in flight is cancelled.
    var dueMilliseconds: BootTime { min(respondByMilliseconds, deadlineMilliseconds) }
    /// How many times a request for this job was handed to a connection.
    var attempts = 0
    /// The `apns-request-id`. All attempts share it, so that the operation can be traced at APNs.
    var identifier: [UInt8] = []
    /// The serial of the provider token of the last attempt.
    var tokenSerial: UInt32 = 0
    /// Whether a read got a 404, which may mean a deleted channel or a wrong host. The job then lists all channels to
    /// find out which.
    var isConfirmingAbsence: Bool = false

    /// The request to send next.
    var request: ChannelOperation { isConfirmingAbsence ? .list : operation }

    /// The operation as `ResponseClassifier` knows it.
    var kind: Operation {
        switch request {
        case .create: .createChannel
        case .read: .readChannel
        case .delete: .deleteChannel
        case .list: .listChannels
        }
    }

    /// Whether doing it twice is the same as doing it once. Creating is not: APNs makes another channel each time.
    var isIdempotent: Bool {
        if case .create = operation { return false }
        return true
    }

    func succeed(_ response: ChannelAnswer) { completion.resume(returning: .success(response)) }
    func fail(_ fault: Fault) { completion.resume(returning: .failure(fault)) }
}
