package import LiveActivity

/// A JSON object that a node writes and that the console, the CLI or another node reads. One list of fields, `code`,
/// does both, so the two sides cannot disagree on a name or a type.
///
/// Reading never fails, because the writer may run another release: unknown fields are ignored, and a field that is
/// missing or has another type keeps its default. Make a field optional if a default could pass for a measurement.
package protocol TypedReport: ReportValue {
    init()
    /// Lists the fields in the order in which they are written.
    mutating func code(_ fields: inout ReportCoder)
}

extension TypedReport {
    package init(json: JSONValue) {
        self.init()
        var coder = ReportCoder(reading: json)
        code(&coder)
    }

    package init?(reported json: JSONValue) {
        guard case .object = json else { return nil }
        self.init(json: json)
    }

    package func write(to json: inout JSONWriter) {
        json.beginObject()
        writeFields(to: &json)
        json.endObject()
    }

    /// Adds the fields to the object that `json` has open.
    package func writeFields(to json: inout JSONWriter) {
        var copy: Self = self
        ReportCoder.write(to: &json) { copy.code(&$0) }
    }

    package var bytes: [UInt8] {
        var json = JSONWriter()
        write(to: &json)
        return json.bytes
    }

    /// The report as a tree, which is slower than `bytes`. It lacks the fields that only a newer node knows, so pass on
    /// the original document where those matter.
    package var json: JSONValue {
        let written: [UInt8] = bytes
        // A content state may use the whole standard depth, and a report nests it further.
        let limits = JSONLimits(bytesMax: written.count, depthMax: 64, keysPerObjectMax: written.count)
        return (try? JSONValue(parsing: written.span, limits: limits)) ?? .null
    }
}
