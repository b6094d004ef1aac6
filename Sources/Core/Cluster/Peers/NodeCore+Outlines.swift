package import Wire

/// How this node's settings compare with those of the other members (`OutlineTable`).
extension NodeCore {
    /// Call it after each reload.
    package func reload(_ outline: SettingsOutline) { run?.outlines.reload(outline) }

    /// The members that get no shards because they started with other settings, and the names of those settings. Only
    /// the coordinator's result has that effect.
    package var outliers: [NodeID: [String]] { run?.outlines.outliers ?? [:] }

    /// The sections that another member has and this node lacks, and the settings for which it has another value.
    package var settingsGaps: [String] { run?.outlines.ownGaps ?? [] }

    /// The apps that another member has and this node lacks, sorted.
    package var missingApps: [String] {
        settingsGaps.compactMap { name in
            let parts: [Substring] = name.split(separator: ".")
            return parts.count == 2 && parts[0] == "app" ? String(parts[1]) : nil
        }
    }
}
