/// One node's part of the trace of an event ID.
package struct TraceReport: TypedReport {
    /// A stage that the event has passed, or a response to one of its pushes.
    package struct Step: TypedReport {
        package var stage: String = ""
        package var time: Int64 = 0
        package var text: String = ""
        package var keyHash: String = ""
        /// `APP/KIND/NAME`; empty if this node knows only the hash.
        package var key: String = ""
        package var identifiers = Identifiers()

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("stage", &stage)
            fields.field("at_ms", &time)
            fields.field("text", &text)
            fields.field("key_hash", &keyHash)
            fields.field("key", &key, omitting: "")
            identifiers.code(&fields)
        }
    }

    /// The identifying headers of an APNs response.
    package struct Identifiers: TypedReport, Equatable {
        package var id: String?
        package var requestID: String?
        package var uniqueID: String?

        package init() {}

        package var byHeader: [String: String] {
            get { ["apns-id": id, "apns-request-id": requestID, "apns-unique-id": uniqueID].compactMapValues(\.self) }
            set {
                id = newValue["apns-id"]
                requestID = newValue["apns-request-id"]
                uniqueID = newValue["apns-unique-id"]
            }
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("apns_id", &id)
            fields.field("apns_request_id", &requestID)
            fields.field("apns_unique_id", &uniqueID)
        }
    }

    package var node: String?
    package var steps: [Step] = []
    package var omittedKeyCount: Int = 0

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("stages", &steps)
        fields.field("omitted_keys", &omittedKeyCount)
    }
}
