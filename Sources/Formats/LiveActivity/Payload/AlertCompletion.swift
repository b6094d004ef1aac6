/// Gives a start's alert the title or body that it lacks, without which an iPhone may drop the start.
package enum AlertCompletion {
    /// A space, because one sender reports that the fields must not be empty. The escape tells it from a caller's.
    private static let filler: [UInt8] = Array(#""\u0020""#.utf8)
    private static let fields: [String] = ["title", "body"]

    /// Nil if the alert is complete.
    package static func completing(start: [UInt8]) -> [UInt8]? {
        guard var root = RawObject(start), var aps = RawObject(root["aps"] ?? []),
            var alert = RawObject(aps["alert"] ?? [])
        else { return nil }
        let missing: [String] = fields.filter { alert[$0] == nil }
        guard !missing.isEmpty else { return nil }
        for field in missing { alert[field] = filler }
        aps["alert"] = alert.bytes
        root["aps"] = aps.bytes
        return root.bytes
    }

    /// The alert as its caller gave it.
    package static func original(ofAlert json: [UInt8]) -> [UInt8] {
        guard json.dropLast().suffix(filler.count).elementsEqual(filler), var alert = RawObject(json) else {
            return json
        }
        for field in fields where alert[field] == filler { alert[field] = nil }
        return alert.bytes
    }
}
