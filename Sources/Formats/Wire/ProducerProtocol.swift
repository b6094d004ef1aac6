/// The constants of the producer protocol (Docs/Protocol/Producer.md): one place for every name and bound.
public enum ProducerProtocol {
    /// The protocol's name and version, which is the first frame of every message.
    public static let tag: [UInt8] = Array("CRL1".utf8)
    /// The supported versions, which `unsupported-version` lists.
    public static let versions = ["CRL1"]
    /// Most frames of a message, the routing identity not counted.
    public static let framesMax = 3
    /// Most publishes and registrations in one `batch`.
    public static let batchItemsMax = 128
    /// Most frames of a `batch`, the routing identity not counted: enough for full batches without timelines.
    public static let batchFramesMax = 2 + 2 * batchItemsMax
    /// Most frames read from a request. The extra frame lets an overlong request be recognised and refused with its
    /// sequence number.
    public static let requestFramesMax = batchFramesMax + 1
    /// The capability in `ready` of a node that takes a message packed into one frame.
    package static let packedCapability: String = "packed"
    /// The same for several such messages in one frame.
    package static let joinedCapability: String = "joined"
    /// Longest header a producer may send, in bytes.
    public static let requestHeaderBytesMax = 4096
    /// Longest header of a `publish`, which may list an audience. It fits the default `limits.frame_bytes` with CURVE.
    public static let publishHeaderBytesMax: Int = 65_000
    /// Longest header a node may send, in bytes.
    public static let answerHeaderBytesMax = 262_144
    /// The longest payload frame of a request, in bytes. It exceeds the APNs limit, so that a refusal can state the
    /// excess.
    public static let payloadBytesMax = 32_768
    /// The maximum size in bytes of the JSON document in a `devices` response.
    public static let documentBytesMax = 1_048_576
    /// The same for a `node-status` response, which grows with the number of apps. It fits a mesh frame.
    package static let statusBytesMax: Int = 4_000_000
    /// The maximum number of fields in a JSON header. A header with more is refused.
    public static let headerMembersMax = 64

    /// Longest token in hexadecimal digits.
    public static let tokenDigitsMax = 512
    /// Longest user or device identifier in bytes.
    public static let subjectBytesMax = 128
    /// Longest free text (client name, reason, message) in bytes.
    public static let textBytesMax = 512
    /// Most findings in a refusal.
    public static let findingsMax = 32
    /// The longest APNs channel ID, in bytes. Those observed so far have 24.
    public static let channelIDBytesMax = 256
    /// Most channels in one response.
    public static let channelsPerAnswerMax = 500
    /// The maximum length of a header's string lists that have no limit of their own, such as capabilities and
    /// endpoints.
    public static let listEntriesMax = 32
    /// Longest name of an attributes type in bytes.
    public static let attributesTypeBytesMax = 128
    /// Most tokens, and most starts, in one response about an activity.
    public static let activityEntriesMax = 100
    /// The largest credit, which is the number of publishes that a session may have unanswered at once.
    public static let creditMax = 65_535
    /// Most unanswered requests other than `publish` in a session.
    public static let unansweredRequestsMax = 256
    /// Largest sequence number, 2^53 - 1, so that every JSON library can carry it.
    public static let sequenceMax: Int64 = 9_007_199_254_740_991
    /// The retry time of a refusal that lasts until data expires or an operator adds capacity.
    package static let capacityRetryMilliseconds: Int64 = 30_000
    /// The caller name under which the phone listener submits all its requests. No configured producer can have it.
    package static let phoneCaller: String = "@phones"
    /// The rule of the note for an `end` of a name that has had no run.
    package static let noRunRule: String = "no-run"
    /// The most devices that one user can have.
    package static let devicesPerUserMax: Int = 64
}
